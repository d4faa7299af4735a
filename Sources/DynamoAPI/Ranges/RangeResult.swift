/// The answer to a Query or Scan, which grows until it has examined `Limit` items or 1 MB.
struct RangeResult: Sendable {
    private let request: RangeOptions
    private let table: DynamoTable
    private let index: AttributeIndex?
    private let projectedNames: AttributeNames?
    private let projector: ItemProjector?
    /// The text of the returned items, with the commas between them. Each page adds a piece, and copies no earlier one.
    private var pieces: [[UInt8]] = []
    private(set) var textBytes: Int = 0
    private(set) var count: Int = 0
    private var examined: (count: Int, bytes: Int) = (0, 0)
    /// The position of the last item, once the answer is full.
    private(set) var end: [UInt8]?
    /// Only a request with a filter has one.
    var survey: ItemSurvey?

    init(_ request: RangeOptions, _ table: DynamoTable, _ index: AttributeIndex?) {
        (self.request, self.table, self.index) = (request, table, index)
        projectedNames = index.flatMap(table.projectedNames).map { AttributeNames($0) }
        projector = request.selection.paths.map(ItemProjector.init)
    }

    /// Whether each item is sent as it is stored, or only counted.
    private var needsOnlySizes: Bool { request.filter == nil && projector == nil && projectedNames == nil }

    /// May run on any thread.
    func adding(_ entries: ArraySlice<Page.Entry>) throws(DynamoError) -> RangeResult {
        var result = self
        var text: [UInt8] = []
        if request.selection.kind != .count {
            text.reserveCapacity(needsOnlySizes ? entries.valueBytes + entries.count : 1_000)
        }
        for entry in entries where result.end == nil { try result.add(entry, to: &text) }
        guard !text.isEmpty else { return result }
        result.pieces.append(text)
        result.textBytes += text.count
        return result
    }

    private mutating func add(_ entry: Page.Entry, to text: inout [UInt8]) throws(DynamoError) {
        guard !needsOnlySizes else {
            examine(entry, sizeBytes: try entry.item.sizeBytes())
            if beginItem(in: &text) { text += entry.item.value }
            return
        }
        let whole = try entry.item.typed()
        let projected = projectedNames.map(whole.keeping)
        examine(entry, sizeBytes: (projected ?? whole).sizeBytes)
        // A local index fetches the attributes that it lacks; a global one does not.
        let visible = index?.kind == .global ? projected ?? whole : whole
        if let filter = request.filter {
            let attributes = visible.attributes(filter.names)
            let matches = filter.holds(for: attributes)
            survey?.add(whole, attributes: attributes, positionBytes: entry.key.bytes.count, matches: matches)
            guard matches else { return }
        }
        guard beginItem(in: &text) else { return }
        if let projector {
            projector.append(partOf: visible, to: &text)
        } else {
            text += (request.selection.kind == .projected ? projected?.json : nil) ?? entry.item.value
        }
    }

    private mutating func examine(_ entry: Page.Entry, sizeBytes: Int) {
        examined = (examined.count + 1, examined.bytes + sizeBytes)
        if examined.count >= request.limit || examined.bytes >= DynamoLimits.pageBytes { end = entry.key.bytes }
    }

    /// Counts an item that has passed the filter. Returns whether its text must follow.
    private mutating func beginItem(in text: inout [UInt8]) -> Bool {
        count += 1
        guard request.selection.kind != .count else { return false }
        if count > 1 { text.append(UInt8(ascii: ",")) }
        return true
    }

    func writeCounts(to json: inout JSONWriter) {
        json.member("Count", count)
        json.member("ScannedCount", examined.count)
    }

    /// `cursor` is the position after which the next request goes on; nil at the end of the range.
    func write(to json: inout JSONWriter, cursor: [UInt8]?) {
        json.bytes.reserveCapacity(textBytes + 480)
        if request.selection.kind != .count {
            json.member("Items") { $0.array { for piece in pieces { $0.bytes += piece } } }
        }
        if let cursor { json.member("LastEvaluatedKey", json: table.schema.attributes(at: cursor, in: index).json) }
        var capacity = ConsumedCapacity(request.detail, of: table)
        capacity?.addRead(bytes: examined.bytes, isConsistent: request.isConsistent, index: index?.name)
        json.capacity(capacity)
    }
}
