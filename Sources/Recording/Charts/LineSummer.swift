internal import Observability

/// Adds up the series of consecutive samples by their lines. It looks at the labels of a series once in each block.
struct LineSummer {
    private struct Route {
        let series: Int
        let columns: Range<Int>
        let line: Int
        let isGauge: Bool
        let showsName: Bool
    }

    private let sources: [ChartSource]
    private let node: String
    private(set) var lines: [MemberCharts.Line] = []
    private var positions: [MemberCharts.Line: Int] = [:]
    private var sums: [[UInt64]] = []
    private var routes: [Route] = []
    private var routedSeries: Int = 0
    /// Each block has its own objects for the metrics, so the first of them identifies it.
    private var firstFamily: RecordedFamily?

    init(sources: [ChartSource], node: String) {
        self.sources = sources
        self.node = node
    }

    /// Writes the gauges, the lines that have grown, and the requests of each table that has a name.
    mutating func writeSums(of block: SampleBlock, to output: inout ChunkOutput) {
        route(block)
        var written: [Int] = []
        for route in routes where !block.series[route.series].hasEnded {
            let last = route.columns.upperBound - 1
            // In the sample in which a table gets its name, its series are 0, and its growth is among the others'.
            let isWritten = route.isGauge || block.steps[last] != 0 || (route.showsName && block.totals[last] != 0)
            guard isWritten else { continue }
            if !written.contains(route.line) { written.append(route.line) }
            for (offset, column) in route.columns.enumerated() {
                sums[route.line][offset] &+= route.isGauge ? block.totals[column] : block.steps[column]
            }
        }
        output.count(written.count)
        for line in written {
            output.count(line)
            output.differences(sums[line])
            for offset in sums[line].indices { sums[line][offset] = 0 }
        }
    }

    private mutating func route(_ block: SampleBlock) {
        if block.families.first !== firstFamily {
            firstFamily = block.families.first
            routes = []
            routedSeries = 0
        }
        guard routedSeries < block.series.count else { return }
        for source in sources {
            for index in block.seriesIndices(named: source.family.name) where index >= routedSeries {
                let series = block.series[index]
                guard let name = source.line(of: series, at: node) else { continue }
                let line = position(of: MemberCharts.Line(source: source.key, name: name, width: source.width))
                routes.append(
                    Route(
                        series: index, columns: series.columns, line: line, isGauge: series.family.isGauge,
                        showsName: source.key == ChartSource.tableRequests.key))
            }
        }
        routedSeries = block.series.count
    }

    private mutating func position(of line: MemberCharts.Line) -> Int {
        if let known = positions[line] { return known }
        positions[line] = lines.count
        lines.append(line)
        sums.append([UInt64](repeating: 0, count: line.width))
        return lines.count - 1
    }
}
