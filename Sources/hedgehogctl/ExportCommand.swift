internal import ArgumentParser
internal import Base

struct ExportCommand: CallingCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Print all items of a table as lines of JSON, for import.",
        discussion: """
            Each line is {"key":"...","item":{...}}. The export is not a snapshot: items that are written meanwhile \
            may be in it or not. After a failure or Ctrl-C, standard error tells how to go on where it ended.
            """)

    @OptionGroup var place: TablePlace
    @Option(help: "Only keys that begin with this text.") var prefix: String?
    @Option(help: "Continue an export that failed: the cursor that it ended with.") var after: String?
    @OptionGroup var server: ServerOptions

    func validate() throws {
        if server.json || server.output.map({ $0 != .jsonl }) ?? false {
            throw ValidationError("an export has the form jsonl; `hedgehogctl scan` prints others")
        }
    }

    /// Returns the request for the first page of the items to export.
    func call() -> Call { .scan(place.table, ScanRange(prefix: prefix, after: after)) }

    func run() throws {
        try server.run { session in
            var range = ScanRange(prefix: prefix, after: after)
            let progress = TransferProgress()
            let total = progress.isShown ? try itemCount(session) : nil
            var printed = 0
            defer { progress.end() }
            Interruption.watch()
            do {
                while let next = try printPage(session, range, &printed) {
                    progress.show(printed, share: total.map { Double(printed) / Double($0) })
                    try range.advance(to: next)
                    if Interruption.hasCome { throw ControlFailure.interrupted }
                }
            } catch {
                if error as? ControlFailure != .outputClosed {
                    progress.end()
                    let cursor = range.after.map { " with --after \(printable($0))" } ?? ""
                    Output.complain("the export is not complete; to get the rest, repeat the command\(cursor)")
                }
                throw error
            }
        }
    }

    /// The number of items that the export will have, from which its progress is computed. Nil for an empty table, and
    /// if only a part of the table is exported, which would take a scan to count.
    private func itemCount(_ session: Session) throws -> Int? {
        guard prefix == nil, after == nil else { return nil }
        let count = try TableCountAnswer(decodingJSON: session.answer(to: .count(place.table)).body).count
        return count > 0 ? count : nil
    }

    /// Fetches one page of a table scan, and prints its items once the whole page has arrived. Adds the number of items
    /// to `printed`, and returns the cursor of the next page.
    private func printPage(_ session: Session, _ range: ScanRange, _ printed: inout Int) throws -> String? {
        var answer = ScanAnswer()
        var lines: [UInt8] = []
        try session.stream(.scan(place.table, range)) { bytes in
            try answer.take(bytes) { entry in
                lines += jsonLines(of: entry)
            }
        }
        guard answer.isComplete else { throw ControlFailure.invalidAnswer("it is not a complete page of items") }
        try session.output.write(lines)
        let envelope = try ScanEnvelope(decodingJSON: answer.envelope)
        printed += envelope.count
        return envelope.next
    }
}
