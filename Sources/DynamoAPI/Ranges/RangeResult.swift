/// The answer to a Query or Scan, which grows until it has examined `Limit` items or 1 MB.
struct RangeResult: Sendable {
    private let request: RangeOptions
    private let table: DynamoTable
    private let index: AttributeIndex?
    private let projectedNames: [ArraySlice<UInt8>]?
    private var items: JSONWriter = JSONWriter()
    private var count: Int = 0
    private var examined: (count: Int, bytes: Int) = (0, 0)
    /// The position of the last item, once the answer is full.
    private(set) var end: [UInt8]?

    init(_ request: RangeOptions, _ table: DynamoTable, _ index: AttributeIndex?) {
        (self.request, self.table, self.index) = (request, table, index)
        projectedNames = index.flatMap(table.projectedNames)
    }

    var textBytes: Int { items.bytes.count }

    /// May run on any thread.
    func adding(_ entries: ArraySlice<Page.Entry>) throws(DynamoError) -> RangeResult {
        var result = self
        for entry in entries where result.end == nil { try result.add(entry) }
        return result
    }

    private mutating func add(_ entry: Page.Entry) throws(DynamoError) {
        let whole = try entry.item.attributes()
        let projected = projectedNames.map(whole.keeping)
        examined = (examined.count + 1, examined.bytes + (projected ?? whole).sizeBytes)
        if examined.count >= request.limit || examined.bytes >= DynamoLimits.pageBytes { end = entry.key.bytes }
        // A local index fetches the attributes that it lacks; a global one does not.
        let visible = index?.kind == .global ? projected ?? whole : whole
        guard request.filter?.holds(for: visible) ?? true else { return }
        count += 1
        guard request.selection.kind != .count else { return }
        if let part = request.selection.kind == .projected ? projected : request.selection.paths?.project(visible) {
            items.raw(part.append)
        } else {
            items.raw { $0 += entry.item.value }
        }
    }

    func writeCounts(to json: inout JSONWriter) {
        json.member("Count", count)
        json.member("ScannedCount", examined.count)
    }

    /// `cursor` is the position after which the next request goes on; nil at the end of the range.
    func write(to json: inout JSONWriter, cursor: [UInt8]?) {
        if request.selection.kind != .count { json.member("Items") { $0.array { $0.bytes += items.bytes } } }
        if let cursor { json.member("LastEvaluatedKey", json: table.schema.attributes(at: cursor, in: index).json) }
        var capacity = ConsumedCapacity(request.detail, of: table)
        capacity?.addRead(bytes: examined.bytes, isConsistent: request.isConsistent, index: index?.name)
        json.capacity(capacity)
    }
}
