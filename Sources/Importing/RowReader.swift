internal import Base
internal import Document

/// Reads the rows of a file one by one, with memory for one row. Every byte of the file belongs to a row that is
/// returned, to the frame of its format (white space, a header, the brackets of a list), or to the rest that an error
/// reports as unread. The result does not depend on the sizes of the pieces in which the bytes arrive.
package final class RowReader {
    /// Returns the next bytes of the file; none at its end.
    package typealias Source = () throws(InputError) -> [UInt8]

    private enum Rows {
        case json(JSONSplitter, JSONRowDecoder)
        case table(TableReader)
    }

    private let input: TextInput
    private let rows: Rows
    /// The number of rows since the last line of an export.
    private var exportedRows: Int = 0

    /// Reads the beginning of the file to recognise its format. `name` decides only where the content does not.
    package init(name: String, _ options: ImportOptions, source: @escaping Source) throws(InputError) {
        input = TextInput(try TextDecoder(source, encoding: options.encoding).next)
        guard !input.sample().drop(while: \.isFiller).starts(with: "$ion_1_0".utf8) else {
            throw InputError("it is in the format Amazon Ion, which is not read; export the table as DYNAMODB_JSON")
        }
        if let key = options.keyField, options.listPath == nil, Self.isTable(input, name: name.lowercased(), options) {
            rows = .table(try TableReader(input, keyColumn: key, options))
            return
        }
        guard options.types == nil, options.delimiter == nil, options.headerLine == nil else {
            throw InputError("--types, --delimiter and --header-line are for CSV and TSV, and this is read as JSON")
        }
        let decoder = JSONRowDecoder(keyField: options.keyField, keepsTypes: options.typedTable != nil)
        rows = .json(JSONSplitter(input, options), decoder)
    }

    private static func isTable(_ input: TextInput, name: String, _ options: ImportOptions) -> Bool {
        if let format = options.format { return format == .csv || format == .tsv }
        let endings = name.split(separator: ".").dropFirst().suffix(2)
        switch input.sample().first(where: { !$0.isJSONSpace }) {
        case .openBrace: return false
        case .openBracket: return endings.contains("csv") || endings.contains("tsv")
        // An export stays one if its first line is damaged.
        case _ where options.typedTable != nil && input.sample().includes(Array("\n{\"".utf8)):
            return endings.contains("csv") || endings.contains("tsv")
        default: return !endings.contains { ["json", "jsonl", "ndjson"].contains($0) }
        }
    }

    /// Sentences about what was read so far: text that is left out, or a sign that the file is incomplete.
    package var notes: [String] { input.notes }

    /// Returns the next row; nil at the end of the file.
    package func next() throws(InputError) -> InputRow? {
        let row = Result(catching: read)
        // A row that reaches the place where the input failed may be incomplete although it looks whole.
        try input.checkEnd()
        return try row.get()
    }

    private func read() throws(InputError) -> InputRow? {
        switch rows {
        case .table(let table): return try table.next()
        case .json(let splitter, let decoder):
            while let piece = try splitter.next() {
                if let row = decoder.row(of: piece) {
                    exportedRows += 1
                    return row
                }
                endExport(at: piece)
            }
            return nil
        }
    }

    private func endExport(at piece: JSONSplitter.Piece) {
        let stated = JSONMembers(piece.text.bytes[...])["count"].flatMap { Int(String(decoding: $0, as: UTF8.self)) }
        if let stated, stated > exportedRows, input.notes.isEmpty {
            input.notes.append("\(piece.place): the export had \(stated) items, and this file has \(exportedRows)")
        }
        exportedRows = 0
    }
}
