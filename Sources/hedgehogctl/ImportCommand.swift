internal import ArgumentParser
internal import Base

struct ImportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Store the items of a file with one JSON object per line, as export prints them.",
        discussion: """
            Each line is {"key":"...","item":{...}}; other members and empty lines are ignored. An item that exists is \
            replaced, so an import can be repeated. Lines that are refused are named on standard error; the others are \
            stored. If several lines have the same key, the last one wins. The table must exist.
            """)

    @OptionGroup var place: TablePlace
    @Argument(help: "The file; - or nothing reads standard input.") var file: String = "-"
    @Option(help: "strong or eventual (the server's default is eventual).") var consistency: ConsistencyOption?
    @Option(help: "How many requests are sent at the same time, each with many items.") var parallel = 8
    @Option(help: "The line to begin with, to go on after a failure.") var fromLine = 1
    @Option(help: "End after this number of refused lines.") var maxErrors = 100
    @OptionGroup var server: ServerOptions

    func validate() throws {
        guard (1...64).contains(parallel) else { throw ValidationError("--parallel is a number from 1 to 64") }
        guard fromLine >= 1 else { throw ValidationError("--from-line is the number of a line, from 1 on") }
        guard maxErrors >= 1 else { throw ValidationError("--max-errors is at least 1") }
    }

    func run() throws {
        try server.run { session in
            let work = Import(
                session, table: place.table, consistency: consistency, parallel: parallel, maximumRefusals: maxErrors)
            let lines = try LineReader(path: file)
            do {
                try work.run(lines, from: fromLine)
            } catch {
                Output.complain(
                    "the import is not complete: \(work.savedCount) items were saved; go on with "
                        + "--from-line \(work.firstUnfinishedLine)")
                throw error
            }
            try session.show(JSONWriter.line {
                $0.member("saved", work.savedCount)
                $0.member("refused", work.refusedCount)
            }) { "imported \(work.savedCount) items, refused \(work.refusedCount) lines\n".utf8 }
            if work.refusedCount > 0 { throw ControlFailure.linesRefused(work.refusedCount) }
        }
    }
}
