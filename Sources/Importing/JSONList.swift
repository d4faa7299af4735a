internal import Document

/// A JSON array whose elements are the rows of a file, alone or in the object that a database has put around it.
enum JSONList {
    /// An array that is the whole text.
    case bare
    /// The items of CouchDB's `_bulk_docs`.
    case documents
    /// The rows of CouchDB's `_all_docs`, each with its item under `doc`.
    case couchRows
    /// The items of `aws dynamodb scan`, whose values name their types.
    case dynamoItems

    private static let names: [String: JSONList] = ["docs": .documents, "rows": .couchRows, "Items": .dynamoItems]
    private static let otherNames: Set<String> = [
        "total_rows", "offset", "update_seq", "new_edits", "bookmark", "warning", "Count", "ScannedCount",
        "ConsumedCapacity", "LastEvaluatedKey", "NextToken",
    ]

    /// Returns the list with which `text` begins, and the number of bytes up to its first element; nil if the text
    /// begins with a row. An object with any member that these databases do not write is a row.
    static func opening(_ text: ArraySlice<UInt8>, keyField: String?) -> (list: JSONList, bytes: Int)? {
        var scanner = JSONScanner(text)
        if scanner.take(.openBracket) {
            let first = scanner.peek()
            return keyField != nil || first == .openBrace || first == .closeBracket ? (.bare, 1) : nil
        }
        guard keyField != nil, scanner.take(.openBrace) else { return nil }
        var found: (list: JSONList, bytes: Int)?
        repeat {
            guard let name = scanner.takeValue().flatMap(jsonString), scanner.take(.colon) else { break }
            if found == nil, let list = names[name], scanner.peek() == .openBracket {
                found = (list, scanner.position + 1 - text.startIndex)
            } else if !otherNames.contains(name) || name == keyField {
                return nil
            }
        } while scanner.takeValue() != nil && scanner.take(.comma)
        return found
    }

    static func promisesMore(_ quotedName: ArraySlice<UInt8>, _ value: [UInt8]) -> Bool {
        ["LastEvaluatedKey", "NextToken"].contains(jsonString(quotedName)) && !value.elementsEqual("null".utf8)
    }

    static func mayFollowList(_ quotedName: ArraySlice<UInt8>) -> Bool {
        jsonString(quotedName).map(otherNames.contains) ?? false
    }
}
