internal import ArgumentParser
internal import Base
internal import Control

struct LifetimeOptions: ParsableArguments {
    @Option(
        help: "Let items expire after this time, such as 90, 30m, 12h or 7d; none for never.",
        transform: TTLOption.parsing)
    var ttl: TTLOption?
}

struct TableDefaults: ParsableArguments {
    @Option(
        help: "The default time after which items expire, such as 90, 30m, 12h or 7d; none for never.",
        transform: TTLOption.parsing)
    var ttl: TTLOption?
    @Option(help: "The default consistency of requests: strong or eventual.") var consistency: ConsistencyOption?
    @OptionGroup var feed: FeedOptions

    func write(to json: inout JSONWriter) {
        if let ttl { json.member("ttl", Int(ttl.seconds ?? 0)) }
        if let consistency { json.member("consistency", consistency.rawValue) }
        feed.write(to: &json)
    }
}

struct UpdateTableCommand: ShowingCommand {
    typealias Answer = Confirmation
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "update-table", abstract: "Change the default TTL, consistency or changes feed of a table.",
        discussion: "A new TTL applies to later writes. Stored items keep their expiry.")

    @OptionGroup var place: TablePlace
    @OptionGroup var defaults: TableDefaults
    @OptionGroup var server: ServerOptions

    func validate() throws {
        if defaults.ttl == nil, defaults.consistency == nil, defaults.feed.isEmpty {
            throw ValidationError("give --ttl, --consistency, --changes, --changes-retention or --changes-max-bytes")
        }
    }

    func call() -> Call { Call(.patch, Call.tables + [place.table], body: JSONWriter.line(defaults.write)) }
}

struct DescribeTableCommand: ShowingCommand {
    struct Answer: ServerAnswer {
        struct Key: Decodable {
            let name: String
            let type: String
        }

        let name: String
        let keySchema: [Key]?
        let deletionProtection: Bool?
        let itemCount: Int
        let ttlAttribute: String?
        let stream: String?
        let ttl: Int?
        let consistency: String?
        let changes: Bool?
        let changesRetention: Int?
        let changesMaxBytes: Int?
        let indexes: [IndexAnswer]?

        var text: String {
            var lines = ["table        \(name)", "items        \(itemCount)"]
            lines +=
                keySchema?.map { "key          \($0.name) (\($0.type))" } ?? [
                    "ttl          \(ttl.map { "\($0)s" } ?? "none")"
                ]
            if let ttlAttribute { lines.append("ttl          by the attribute \(ttlAttribute)") }
            if let stream { lines.append("stream       \(stream)") }
            lines.append("consistency  \(consistency ?? "eventual")")
            if keySchema == nil { lines.append("changes      \(feed)") }
            if deletionProtection == true { lines.append("protected    against deletion") }
            let indexes = (indexes ?? []).map { "index        \($0.name): \($0.keyText)" }
            return (lines + indexes).map { printable($0) + "\n" }.joined()
        }

        private var feed: String {
            guard changes == true else { return "off" }
            let size: String = sizeText(changesMaxBytes ?? 1 << 30)
            return "on, kept for \(changesRetention ?? 86_400)s, up to \(size) on each node"
        }
    }

    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "describe-table", abstract: "Show the options and indexes of a table.")

    @OptionGroup var place: TablePlace
    @OptionGroup var server: ServerOptions

    func call() -> Call { .describe(place.table) }
}

struct TouchCommand: ShowingCommand {
    struct Answer: ServerAnswer {
        let key: String
        let expiresAt: String?

        var text: String {
            "\(printableKey(key)) \(expiresAt.map { "expires at " + printable($0) } ?? "never expires")\n"
        }
    }

    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "touch", abstract: "Change when one item expires; without --ttl, by the default of its table.")

    @OptionGroup var place: ItemPlace
    @OptionGroup var lifetime: LifetimeOptions
    @OptionGroup var condition: ConditionOptions
    @OptionGroup var server: ServerOptions

    func call() -> Call {
        Call(.post, Call.tables + [place.table, "items", place.key, "touch"]).expiring(after: lifetime.ttl)
            .ifMatch(condition.ifMatch)
    }
}
