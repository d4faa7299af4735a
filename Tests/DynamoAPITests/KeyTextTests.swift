import Attributes
import Testing

@Suite struct KeyTextTests {
    @Test(
        "A key is shown as its owner wrote it, from the item and from its stored form",
        arguments: [
            ("S", "Ada", "S", "Engine"), ("N", "-1.5", "N", "0"), ("B", "AP8=", "N", "1000"), ("S", "é🦔", "B", "/w=="),
        ])
    func text(partitionKind: String, partition: String, sortKind: String, sort: String) throws {
        let kinds = [partitionKind, sortKind].compactMap(KeyAttribute.Kind.init)
        let schema = KeySchema(zip(["p", "s"], kinds).map { KeyAttribute(ArraySlice($0.utf8), $1) })
        let json = #"{"p":{"\#(partitionKind)":"\#(partition)"},"s":{"\#(sortKind)":"\#(sort)"}}"#
        let item = try AttributeMap(json: ArraySlice(json.utf8))
        let table = TableState(
            name: TableName(reserved: "t"), generation: 1, isDeleted: false, createdAtMilliseconds: 0,
            options: TableOptions([.keySchema(schema)], version: .zero))
        #expect(schema.text(ofKeyIn: item) == Array("\(partition)/\(sort)".utf8))
        #expect(table.text(of: try schema.key(item)) == schema.text(ofKeyIn: item))
    }
}
