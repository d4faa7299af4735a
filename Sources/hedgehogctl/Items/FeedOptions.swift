internal import ArgumentParser
internal import Base
internal import Control

/// The options of a table's changes feed.
struct FeedOptions: ParsableArguments {
    enum Switch: String, CaseIterable, ExpressibleByArgument {
        case on, off
    }

    struct Retention: ExpressibleByArgument {
        let seconds: UInt32

        init?(argument: String) {
            let parsed: UInt32? = argument == "0" ? 0 : TTLOption(argument: argument)?.seconds
            guard let parsed else { return nil }
            seconds = parsed
        }
    }

    @Option(help: "Whether the table has a changes feed, which `watch` reads.") var changes: Switch?
    @Option(help: "How long changes are kept, such as 90, 30m, 12h or 7d; 0 for the default, 1d.")
    var changesRetention: Retention?
    @Option(help: "How many bytes of changes each node keeps, at least 4096; 0 for the default, 1 GiB.")
    var changesMaxBytes: UInt64?

    var isEmpty: Bool { changes == nil && changesRetention == nil && changesMaxBytes == nil }

    func write(to json: inout JSONWriter) {
        if let changes { json.member("changes", changes == Switch.on) }
        if let changesRetention { json.member("changes_retention", Int(changesRetention.seconds)) }
        if let changesMaxBytes { json.member("changes_max_bytes", changesMaxBytes) }
    }
}
