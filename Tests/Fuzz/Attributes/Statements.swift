import Attributes
import Base
import FuzzHarness

/// Requires that a statement yields only items that can be stored, and that an item for which its condition holds lies
/// in exactly one of its ranges.
func checkStatement(_ text: ArraySlice<UInt8>, on item: AttributeMap) {
    let parameters = item.entries.prefix(text.count { $0 == UInt8(ascii: "?") }).map(\.value)
    guard String(validating: text, as: UTF8.self) != nil,
        let statement = try? Statement.parse(text, parameters: parameters)
    else { return }
    switch statement.action {
    case .insert(let inserted): requireStorable(inserted)
    case .update(let update): (try? update.applied(to: item)).map(requireStorable)
    case .select(let columns): _ = columns?.project(item)
    case .delete, .exists: break
    }
    let holds = statement.condition?.holds(for: item) ?? true
    for kind in KeyAttribute.Kind.allCases {
        let schema = KeySchema([KeyAttribute(ArraySlice("p".utf8), .string), KeyAttribute(ArraySlice("s".utf8), kind)])
        let key = item.keeping(schema.names)
        if let named = statement.item(in: schema) {
            require(holds == (named.key == key && named.rest?.holds(for: item) != false), "a key changes a condition")
        }
        for index in [nil, AttributeIndex("i", .global, key: schema)] {
            guard let ranges = try? statement.ranges(of: PageRequest(table: .streams), table: schema, index: index),
                let position = try? schema.position(of: key, in: index)
            else { continue }
            let count = ranges.count { KeyRange(of: $0).contains(ItemKey(stored: position)) }
            require(count == 1 || count == 0 && !holds, "the ranges of a statement miss an item, or have it twice")
        }
    }
}
