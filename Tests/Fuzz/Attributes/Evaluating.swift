import Attributes
import Base
import FuzzHarness

/// The input has an expression, its values and an item, one in each line. Requires that each item which is accepted or
/// computed is read back as it was written, and that a range of keys has the item exactly if its condition holds.
func checkExpression(_ bytes: Span<UInt8>) {
    let lines = Array(copying: bytes).split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    let objects = (lines.dropFirst() + [[], []]).prefix(2).map { (try? JSONObject.check(Array($0)))?[...] }
    let item = objects[1].flatMap { try? AttributeMap(item: $0) } ?? AttributeMap()
    requireStorable(item)
    checkStatement(lines[0], on: item)
    guard let placeholders = try? Placeholders(names: ArraySlice(##"{"#n":"a"}"##.utf8), values: objects[0]),
        let parser = try? ExpressionParser(lines[0], of: "Expression", placeholders)
    else { return }
    if let part = try? parser.projection().project(item) {
        requireStorable(part)
        require(part.sizeBytes <= item.sizeBytes, "a projection is larger than its item")
    }
    if let updated = try? parser.update().applied(to: item) { requireStorable(updated) }
    guard let condition = try? parser.condition() else { return }
    let holds = condition.holds(for: item)
    for kind in KeyAttribute.Kind.allCases {
        let schema = KeySchema([KeyAttribute(ArraySlice("p".utf8), .string), KeyAttribute(ArraySlice("s".utf8), kind)])
        for index in [nil, AttributeIndex("i", .global, key: schema)] {
            let isInside = range(of: condition, contains: item.keeping(schema.names), schema, index)
            require(isInside ?? holds == holds, "a range of keys and its condition disagree")
        }
    }
}

func requireStorable(_ item: AttributeMap) {
    require(
        (try? AttributeMap(item: JSONObject.check(item.json)[...])) == item, "an item is not read as it was written")
}

private func range(
    of condition: AttributeCondition, contains key: AttributeMap, _ schema: KeySchema, _ index: AttributeIndex?
) -> Bool? {
    var range = PageRequest(
        table: TableState(name: TableName(reserved: "t"), generation: 1, isDeleted: false, createdAtMilliseconds: 0))
    guard let position = try? schema.position(of: key, in: index) else { return nil }
    require(schema.attributes(at: position, in: index) == key, "a position has lost its key")
    guard (try? KeyCondition(condition).narrow(&range, table: schema, index: index)) != nil else { return nil }
    return KeyRange(of: range).contains(ItemKey(stored: position))
}
