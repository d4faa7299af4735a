internal import Document

/// A JSON array whose elements are the rows of a file, alone or in the object that a database has put around it.
enum JSONList: Equatable {
    /// An array that is the whole text.
    case bare
    /// The items of CouchDB's `_bulk_docs`.
    case documents
    /// The rows of CouchDB's `_all_docs`, each with its item under `doc`.
    case couchRows
    /// The items of `aws dynamodb scan`, whose values name their types.
    case dynamoItems
    /// The list that `--list` names, or the requests of `batch-write-item`, inside so many objects.
    case named(depth: Int)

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
            if keyField != nil || first == .openBrace || first == .closeBracket { return (.bare, 1) }
            scanner = JSONScanner(text)
            return scanner.takeValue().map(JSONObject.isValue) == true ? (.bare, 1) : nil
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

    /// Returns the path of the requests for a table if `text` begins a file for `batch-write-item`, such as
    /// `{"T":[{"PutRequest":…}]}`. The only list of a file counts whatever its name is.
    static func writeRequests(_ text: ArraySlice<UInt8>, for table: TypedTable) -> [String]? {
        var scanner = JSONScanner(text)
        guard var name = scanner.takeFirstName() else { return nil }
        var path: [String] = []
        if name == "RequestItems", let inner = scanner.takeFirstName() {
            path = [name]
            name = inner
        }
        var list = scanner
        guard list.take(.openBracket), ["PutRequest", "DeleteRequest"].contains(list.takeFirstName()) else {
            return nil
        }
        return path + [scanner.takeValue() != nil && scanner.take(.closeBrace) ? name : table.name]
    }

    func isAt(_ path: [String]) -> Bool { path.count == 1 && Self.names[path[0]] == self }

    static func hasObjects(_ value: ArraySlice<UInt8>) -> Bool {
        var scanner = JSONScanner(value)
        return scanner.take(.openBracket) && scanner.peek() == .openBrace
    }

    /// Returns a clause for the refusal of a row that may be the frame of the rows; empty if it has no list.
    static func advice(for row: ArraySlice<UInt8>) -> String {
        let list = JSONMembers(row).first(ImportLimits.quotedNames).first { hasObjects($0.value) }
        return list.flatMap { jsonStringContent($0.quotedName) }.map { "; for its list, give --list \(quoted($0))" }
            ?? ""
    }

    static func promisesMore(_ quotedName: ArraySlice<UInt8>, _ value: [UInt8]) -> Bool {
        ["LastEvaluatedKey", "NextToken"].contains(jsonString(quotedName)) && !value.elementsEqual("null".utf8)
    }

    static func mayFollowList(_ quotedName: ArraySlice<UInt8>) -> Bool {
        jsonString(quotedName).map(otherNames.contains) ?? false
    }
}

extension JSONScanner {
    /// Reads the beginning of an object up to its first value.
    fileprivate mutating func takeFirstName() -> String? {
        guard take(.openBrace), let name = takeValue().flatMap(jsonString), take(.colon) else { return nil }
        return name
    }
}
