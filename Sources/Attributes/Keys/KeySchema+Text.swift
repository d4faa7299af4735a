// Shows keys to people as their owners wrote them: `Ada/Engine` has the partition key Ada and the sort key Engine.
// Numbers are decimal, and binaries are in base64.
extension KeySchema {
    /// The text of the values of the leading attributes.
    package func text(of values: some Sequence<JSONScalar>) -> [UInt8] {
        var text: [UInt8] = []
        text.reserveCapacity(32)
        for (attribute, value) in zip(attributes, values) {
            if !text.isEmpty { text.append("/") }
            switch value {
            case .string(let bytes) where attribute.kind == .binary: text.appendBase64(bytes)
            case .string(let bytes): text += bytes
            // A stored key may come from a peer or from the native API, and so have any exponent.
            case .number(let number) where AttributeLimits.exponents.contains(number.exponent):
                number.appendPlain(to: &text)
            default: text.append("?")
            }
        }
        return text
    }

    /// The text of the key in an item; it is incomplete if the item lacks a part of the key.
    package func text(ofKeyIn item: AttributeMap) -> [UInt8] {
        text(of: attributes.lazy.map { $0.scalar(item[$0.name]) ?? .null })
    }
}

extension TableState {
    /// The text of a stored key of this table.
    package func text(of key: ItemKey) -> [UInt8] {
        guard key.isComposite, let schema = options.keySchema else { return key.text }
        return schema.text(ofKeyIn: schema.attributes(at: key.bytes, in: nil))
    }
}
