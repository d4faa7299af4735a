import Base
import FuzzHarness
import HTTP

/// Requires that percent-encoding any bytes and decoding the result gives the same bytes, and that a query is
/// split exactly at its delimiters.
func checkPercentCoding(_ bytes: Span<UInt8>) {
    let original = Array(copying: bytes)
    var encoded: [UInt8] = []
    encoded.appendPercentEncoded(bytes)
    require(decoded(encoded) == original, "encoded bytes decode to others")
    if let once = decoded(original) {
        require(once.count <= original.count, "decoding made text longer")
        encoded.removeAll(keepingCapacity: true)
        encoded.appendPercentEncoded(once.span)
        require(decoded(encoded) == once, "decoded bytes do not survive being encoded again")
    }
    checkQuery(original)
}

private func decoded(_ text: [UInt8]) -> [UInt8]? {
    try? percentDecode(text.span)
}

private func checkQuery(_ text: [UInt8]) {
    guard let query = try? Query(0..<text.count, in: text) else { return }
    let parts = text.split(separator: UInt8(ascii: "&")).count
    require(query.parameters.count == parts, "the number of parameters does not match the parts of the query")
}
