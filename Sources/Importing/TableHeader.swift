/// The row of a CSV or TSV file that names its columns. It is the first row that names the key's column; the delimiter
/// is the one that divides this row into the most cells.
struct TableHeader {
    let delimiter: UInt8
    let record: CSVSplitter.Record
    let keyIndex: Int
    /// The rows above the header that are not empty.
    let titles: [CSVSplitter.Record]

    static func find(
        in sample: ArraySlice<UInt8>, keyColumn: String, _ options: ImportOptions
    ) throws(InputError) -> TableHeader {
        let delimiters = options.delimiter.map { [$0] } ?? (options.format == .tsv ? [.tab] : Array(",;\t|".utf8))
        var candidates: [TableHeader] = []
        var widest: [ArraySlice<UInt8>] = []
        for delimiter in delimiters {
            let records = try firstRecords(of: sample, delimiter, headerLine: options.headerLine)
            if let first = records.first(where: { $0.filledCells > 1 }) ?? records.first {
                widest = first.cells.count > widest.count ? first.cells : widest
            }
            if let header = TableHeader(among: records, delimiter, keyColumn) { candidates.append(header) }
        }
        guard let header = candidates.max(by: { $0.record.cells.count < $1.record.cells.count }) else {
            throw InputError(
                "no header names the column \(quoted(keyColumn.utf8)) of --key; found: \(quoted(names: widest))"
                    + (widest.allSatisfy(\.isUTF8) ? "" : "; \(RowRefusal.notUTF8)"))
        }
        try header.check()
        return header
    }

    private static func firstRecords(
        of sample: ArraySlice<UInt8>, _ delimiter: UInt8, headerLine: Int?
    ) throws(InputError) -> [CSVSplitter.Record] {
        let splitter = CSVSplitter(input: TextInput(sample), delimiter: delimiter, maximumRowBytes: .max)
        var records: [CSVSplitter.Record] = []
        while records.count <= ImportLimits.titleRows, let record = try splitter.next() {
            if headerLine == nil || headerLine == record.place.lines.lowerBound { records.append(record) }
        }
        return records
    }

    private init?(among records: [CSVSplitter.Record], _ delimiter: UInt8, _ keyColumn: String) {
        let naming = records.indices.filter { Self.index(of: keyColumn, in: records[$0].cells) != nil }
        // A title may consist of the very name of the key's column.
        guard let row = naming.first(where: { records[$0].filledCells > 1 }) ?? naming.first,
            let index = Self.index(of: keyColumn, in: records[row].cells)
        else { return nil }
        self.delimiter = delimiter
        (record, keyIndex, titles) = (records[row], index, Array(records[..<row]))
    }

    /// Returns the position of the column `name`. Case counts only if several columns differ in nothing else.
    static func index(of name: String, in cells: [ArraySlice<UInt8>]) -> Int? {
        let names = cells.map { String(decoding: $0.trimmed, as: UTF8.self) }
        return names.firstIndex(of: name) ?? names.firstIndex { $0.lowercased() == name.lowercased() }
    }

    private func check() throws(InputError) {
        let line = record.place.lines.lowerBound
        if let refusal = record.refusal { throw InputError("line \(line), the header: \(refusal)") }
        // [Otherwise: --key names no column but equals a cell, and the rows above that cell are dropped as a title.]
        if let above = titles.last, above.place.lines.upperBound == line - 1, above.filledCells >= record.filledCells {
            throw InputError(
                "line \(line) has the name of --key, but the line above it looks like a row of the table; "
                    + "if it is the header, give --header-line \(line)")
        }
    }
}
