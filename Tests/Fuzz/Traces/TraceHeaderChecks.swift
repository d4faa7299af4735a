import Base
import FuzzHarness
import Observability

/// Reads the input as each header that names a trace. One that is accepted must mean the same when it is written again.
func checkTraceHeaders(_ bytes: Span<UInt8>) {
    if let header = AWSTraceHeader(bytes), let parent = header.sampledParent ?? SpanID(rawValue: 1) {
        let text = AWSTraceHeader.text(root: header.root, parent: parent, isSampled: header.sampledParent != nil)
        let written = Array(text.utf8)
        require(AWSTraceHeader(written.span) == header, "X-Amzn-Trace-Id has changed when it was written")
    }
    if let context = TraceContext(traceparent: bytes), let parent = context.parent {
        var written: [UInt8] = []
        context.appendTraceparent(parent: parent, to: &written)
        require(TraceContext(traceparent: written.span) == context, "traceparent has changed when it was written")
    }
}
