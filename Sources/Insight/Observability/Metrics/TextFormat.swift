internal import Base

// The Prometheus text format, version 0.0.4. Bucket bounds are written as OpenMetrics requires (`1.0`, not `1`). A
// bound is a label value, so two spellings would give a scraper new series when it changes between the formats.

package enum TextFormat {
    /// Encodes metric labels as `a="1",b="2"`. The result is empty if there are no labels.
    package static func labels(names: [String], values: [String]) -> [UInt8] {
        var text: [UInt8] = []
        for (name, value) in zip(names, values) {
            if !text.isEmpty { text.append(UInt8(ascii: ",")) }
            text.append(contentsOf: name.utf8)
            text.append("=\"")
            appendEscaped(value, quotes: true, to: &text)
            text.append(UInt8(ascii: "\""))
        }
        return text
    }

    /// Returns the names and values of metric labels that are encoded as `a="1",b="2"`.
    static func decode(labels text: [UInt8]) -> [(name: String, value: [UInt8])] {
        var labels: [(String, [UInt8])] = []
        var rest = text[...]
        while let equals = rest.firstIndex(of: UInt8(ascii: "=")) {
            var value: [UInt8] = []
            var place = equals + 2
            while rest[place] != UInt8(ascii: "\"") {
                let isEscaped = rest[place] == UInt8(ascii: "\\")
                if isEscaped { place += 1 }
                value.append(isEscaped && rest[place] == UInt8(ascii: "n") ? UInt8(ascii: "\n") : rest[place])
                place += 1
            }
            labels.append((String(decoding: rest[..<equals], as: UTF8.self), value))
            rest = rest[(place + 1)...].drop { $0 == UInt8(ascii: ",") }
        }
        return labels
    }

    static func appendEscaped(_ value: String, quotes: Bool, to text: inout [UInt8]) {
        for byte in value.utf8 {
            switch byte {
            case UInt8(ascii: "\\"): text.append("\\\\")
            case UInt8(ascii: "\n"): text.append("\\n")
            case UInt8(ascii: "\"") where quotes: text.append("\\\"")
            default: text.append(byte)
            }
        }
    }

    package static func append(
        _ value: UInt64, kind: MetricFamily.Kind, unit: MetricFamily.Unit, to text: inout [UInt8]
    ) {
        let isNegative = kind == .gauge && Int64(bitPattern: value) < 0
        if isNegative { text.append(UInt8(ascii: "-")) }
        let magnitude = isNegative ? 0 &- value : value
        switch unit {
        case .plain: text.appendDecimal(magnitude)
        case .seconds: text.appendSeconds(nanoseconds: magnitude)
        }
    }

    package static func bound(_ bound: UInt64, unit: MetricFamily.Unit) -> [UInt8] {
        var text: [UInt8] = []
        switch unit {
        case .plain: text.appendDecimal(bound)
        case .seconds: text.appendSeconds(nanoseconds: bound)
        }
        if !text.contains(UInt8(ascii: ".")) { text.append(".0") }
        return text
    }
}

/// The pieces of Prometheus text that all series of one metric share: the `# HELP` and `# TYPE` lines, the metric name,
/// and the punctuation around the labels.
struct FamilyText: Sendable {
    /// The lines `# HELP` and `# TYPE` before the samples of a metric, in the Prometheus text format.
    let header: [UInt8]
    let openMetricsHeader: [UInt8]
    /// The beginning of each line of a metric on the metrics page, up to the labels: `name{`, and in histograms
    /// `name_bucket{`, `name_sum{` and `name_count{`. A metric without labels has no brace there, except after
    /// `name_bucket`, because bucket lines always have the label `le`.
    let line, bucket, sum, count: [UInt8]
    /// The beginning of the lines `name_created{` on a metrics page in OpenMetrics, up to the labels. These lines say
    /// since when a counter or a histogram counts.
    let created: [UInt8]
    /// The text between the labels of a sample and its value on the metrics page: `} `, or only a space if the metric
    /// has no labels.
    let lineEnd: [UInt8]
    /// The text after the labels in the bucket lines of a histogram: `,le="0.001"} ` and so on for each bucket, `+Inf`
    /// last. Empty unless the metric is a histogram.
    let bucketEnds: [[UInt8]]

    init(_ family: MetricFamily) {
        var header = Array("# HELP \(family.name) ".utf8)
        TextFormat.appendEscaped(family.help, quotes: false, to: &header)
        header.append(contentsOf: "\n# TYPE \(family.name) \(family.kind.word)\n".utf8)
        // A node keeps these for every metric. A copy has none of the spare capacity of an array that has grown.
        self.header = header.map(\.self)
        openMetricsHeader = OpenMetricsFormat.header(family).map(\.self)
        let hasLabels = !family.labels.isEmpty
        func start(_ suffix: String, braced: Bool) -> [UInt8] {
            Array((family.name + suffix + (braced ? "{" : "")).utf8)
        }
        let isHistogram: Bool = !family.bounds.isEmpty
        line = start("", braced: hasLabels)
        bucket = isHistogram ? start("_bucket", braced: true) : []
        sum = isHistogram ? start("_sum", braced: hasLabels) : []
        count = isHistogram ? start("_count", braced: hasLabels) : []
        let creation: String = OpenMetricsFormat.familyName(family) + "_created" + (hasLabels ? "{" : "")
        created = family.kind == .gauge ? [] : Array(creation.utf8)
        lineEnd = Array((hasLabels ? "} " : " ").utf8)
        let bounds = family.bounds.map { TextFormat.bound($0, unit: family.unit) }
        let allBounds = bounds.isEmpty ? [] : bounds + [Array("+Inf".utf8)]
        let bucketEnd = Array((hasLabels ? ",le=\"" : "le=\"").utf8)
        bucketEnds = allBounds.map { bucketEnd + $0 + Array("\"} ".utf8) }
    }
}

extension MetricFamily.Kind {
    var word: String {
        switch self {
        case .counter: "counter"
        case .gauge: "gauge"
        case .histogram: "histogram"
        }
    }
}
