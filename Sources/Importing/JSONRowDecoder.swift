internal import Document

/// Finds the key and the item in one row of a JSON file.
struct JSONRowDecoder {
    /// The names with which MongoDB's extended JSON wraps a value that can be a key.
    private static let keyWrappers: Set<String> = [
        "$oid", "$uuid", "$date", "$numberInt", "$numberLong", "$numberDouble", "$numberDecimal",
    ]

    let keyField: String?
    let keepsTypes: Bool

    /// Returns nil for the last line of a complete export.
    func row(of piece: JSONSplitter.Piece) -> InputRow? {
        do throws(RowRefusal) {
            if let refusal = piece.text.refusal { throw refusal }
            let text = piece.text.bytes[...]
            let found =
                if keepsTypes { try typedItem(text, in: piece.list) } else if let keyField {
                    try item(text, in: piece.list, keyField)
                } else { try exportedItem(text) }
            guard var found else { return nil }
            // The indentation of a row belongs to its file, and would take space in every replica.
            if piece.place.lines.count > 1 { found.value = compactJSON(found.value)[...] }
            return InputRow(place: piece.place, content: .success(found))
        } catch {
            return InputRow(place: piece.place, content: .failure(error))
        }
    }

    private func typedItem(_ text: ArraySlice<UInt8>, in list: JSONList?) throws(RowRefusal) -> InputRow.Item? {
        try checkObject(text)
        if list == .dynamoItems { return InputRow.Item(key: [], value: text) }
        switch try? ExportLine(text) {
        case .row?, .end?: return try exportedItem(text)
        default: return try DynamoItem.write(in: text)
        }
    }

    private func exportedItem(_ text: ArraySlice<UInt8>) throws(RowRefusal) -> InputRow.Item? {
        let notExported = RowRefusal(#"it is not {"key":"...","item":{...}}; other files need --key FIELD"#)
        let line: ExportLine
        do {
            line = try ExportLine(text)
        } catch {
            throw text.first == .openBrace || text.contains(0) ? RowRefusal(error, in: text) : notExported
        }
        switch line {
        case .row(let key, let item, let ttl, let expiresAt):
            return InputRow.Item(key: Array(key), value: item, ttl: ttl, expiresAt: expiresAt)
        case .end(isComplete: true): return nil
        case .end: throw RowRefusal(ExportLine.incompleteExplanation)
        case .withoutKey, .withoutItem: throw notExported
        }
    }

    private func item(
        _ text: ArraySlice<UInt8>, in list: JSONList?, _ field: String
    ) throws(RowRefusal) -> InputRow.Item? {
        try checkObject(text, enclosingLevels: list == .couchRows ? 1 : 0)
        var item = text
        if list == .couchRows {
            item = try couchDocument(text)
        } else if list == .dynamoItems {
            item = try DynamoItem.plain(text)
        }
        var key = value(of: field, in: item)
        if key == nil, JSONMembers(item).hasOnly(["Item"]), let typed = JSONMembers(item)["Item"] {
            item = try DynamoItem.plain(typed)
            key = value(of: field, in: item)
        }
        guard let key else {
            let names = JSONMembers(item).first(ImportLimits.quotedNames + 1).compactMap {
                jsonStringContent($0.quotedName)
            }
            throw RowRefusal(
                "it has no field \(quoted(field.utf8)) for --key; its fields: \(quoted(names: names))"
                    + (list == nil ? JSONList.advice(for: item) : ""))
        }
        guard let bytes = Self.key(key) else {
            throw RowRefusal("its key \(quoted(field.utf8)) is neither a string nor a number")
        }
        return InputRow.Item(key: Array(bytes), value: item)
    }

    /// Other programs also write `{"rows":[...]}`. Their rows have other members than CouchDB's, and are the items.
    private func couchDocument(_ row: ArraySlice<UInt8>) throws(RowRefusal) -> ArraySlice<UInt8> {
        let members = JSONMembers(row)
        let isOfCouch = members.hasOnly(["id", "key", "value", "doc"])
        if isOfCouch, let document = members["doc"], document.first == .openBrace { return document }
        if isOfCouch, members["value"].flatMap({ JSONMembers($0)["rev"] }) != nil {
            throw RowRefusal(#"it has no "doc": the document is deleted, or the export lacks include_docs=true"#)
        }
        try checkObject(row)
        return row
    }

    private func value(of field: String, in item: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        JSONMembers(item)[field] ?? JSONPointer(field.utf8)?.value(in: item)
    }

    private static func key(_ value: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        guard value.first == .openBrace else { return jsonStringContent(value) ?? JSONNumber(value).map { _ in value } }
        let members = JSONMembers(value).first(2)
        guard members.count == 1, let name = jsonString(members[0].quotedName) else { return nil }
        let inner = members[0].value
        if name == "$binary" { return JSONMembers(inner)["base64"].flatMap(jsonStringContent) }
        return keyWrappers.contains(name) ? key(inner) : nil
    }
}

/// Throws unless `text` is a JSON object that a node accepts.
func checkObject(_ text: ArraySlice<UInt8>, enclosingLevels: Int = 0) throws(RowRefusal) {
    do {
        try JSONObject.validate(text, enclosingLevels: enclosingLevels)
    } catch {
        throw RowRefusal(error, in: text)
    }
}

extension RowRefusal {
    fileprivate init(_ problem: JSONObject.Problem, in text: ArraySlice<UInt8>) {
        self = text.contains(0) ? .zeroBytes : text.isUTF8 ? RowRefusal(problem.rowExplanation) : .notUTF8
    }
}
