internal import ArgumentParser
internal import Attributes
internal import Control

/// Follows the stream of a DynamoDB table for `watch`. Its token is the stream's label and the number of the next
/// record in each of its four logs, joined by commas. The numbers go on from a shard to its child, so the token names
/// no shard. Unlike an iterator, it lasts as long as the records.
final class StreamWatch {
    private struct Cursor {
        /// The shard that is being read; nil until it is looked up.
        var segment: SegmentName?
        /// Nil for the end of the log, and 0 for its oldest record.
        var next: UInt64?
        var iterator: String?
        var isClosed: Bool = false
    }

    private static let pauseMilliseconds: UInt32 = 250

    private let command: WatchCommand
    private let schema: KeySchema
    private let prefix: KeyPrefix
    /// The prefix if it can also be a long one in hexadecimal.
    private let hexadecimalPrefix: [UInt8]?
    private let session: Session
    private let sources: FeedSources
    private let file: FeedStateFile?
    private var arn: String = ""
    private var label: String = ""
    private var cursors: [Cursor] = []

    init(_ command: WatchCommand, _ table: DynamoDefinition, _ session: Session) {
        self.command = command
        self.session = session
        schema = table.schema
        let given = Array((command.prefix ?? "").utf8)
        prefix = KeyPrefix(written: given, table.schema)
        let isLong = given.count >= KeyPrefix.longHexadecimalDigits
        hexadecimalPrefix = isLong && KeyPrefix.isHexadecimal(given) ? given : nil
        sources = FeedSources(session, keepsTrying: !command.noFollow)
        file = command.stateFile.map(FeedStateFile.init)
    }

    private var token: String { ([label] + cursors.map { "\($0.next ?? 0)" }).joined(separator: ",") }

    /// A token is saved after the changes before it are printed, so that an interruption never skips one.
    func follow() throws {
        try open(since: try file?.read() ?? command.since)
        let ends = command.noFollow ? try cursors.indices.map(end) : nil
        var saved: String?
        while !session.output.isClosed {
            for shard in cursors.indices where !cursors[shard].isClosed { try read(shard) }
            try session.output.flush()
            let hasAdvanced = exchange(&saved, with: token) != token
            if hasAdvanced { try file?.write(token) }
            // [Otherwise: a periodic --no-follow succeeds for a day, while a new stream has the changes.]
            if cursors.allSatisfy(\.isClosed) {
                throw gone(
                    "the stream was disabled, and all its changes are printed; read any newer one with --since 0")
            }
            if let ends, !hasAdvanced || zip(cursors, ends).allSatisfy({ $0.next ?? 0 >= $1 ?? 0 }) { return }
            if hasAdvanced { continue }
            Terminal.wait(milliseconds: Self.pauseMilliseconds)
        }
        throw ControlFailure.outputClosed
    }

    private func ask(_ operation: String, _ members: (inout JSONWriter) -> Void) throws -> [UInt8] {
        var call = Call.dynamo(operation, service: "DynamoDBStreams", members)
        call.onlyReads = true
        return try sources.answer(to: call)
    }

    private func gone(_ reason: String) -> ControlFailure {
        .notCarriedOut(reason + (command.stateFile.map { "; delete \($0) to begin again" } ?? ""))
    }

    private func open(since: String) throws {
        let parts = since.split(separator: ",")
        let numbers = parts.dropFirst().compactMap { UInt64($0) }.filter { $0 <= Shard.highestRecord }
        guard numbers.count == StreamLimits.shards || since == "now" || since == "0" else {
            throw gone("the position is neither now, nor 0, nor the content of a state file for this stream")
        }
        let all = JSONMembers(try ask("ListStreams") { $0.member("TableName", command.place.table) }[...])
        let stream = all.objects("Streams").last { numbers.isEmpty || $0.text("StreamLabel") == parts[0] }
        guard let stream else {
            if !numbers.isEmpty { throw gone("the table no longer has the stream of this position") }
            throw ControlFailure.notCarriedOut("the DynamoDB table has no stream; enable one with UpdateTable")
        }
        arn = stream.text("StreamArn")
        label = stream.text("StreamLabel")
        cursors = (0..<StreamLimits.shards).map {
            Cursor(next: since == "now" ? nil : numbers.dropFirst($0).first ?? 0)
        }
    }

    /// Returns the shards of one log, the oldest first. There is at least one.
    private func chain(of shard: Int) throws -> [ListedSegment] {
        let description = JSONMembers(try ask("DescribeStream") { $0.member("StreamArn", arn) }[...])
        let all = JSONMembers(description["StreamDescription"] ?? []).objects("Shards").compactMap(ListedSegment.init)
        let chain = all.filter { $0.name.shard == shard }
        guard !chain.isEmpty else { throw ControlFailure.invalidAnswer("it is no description of a stream") }
        return chain
    }

    private func end(of shard: Int) throws -> UInt64? {
        let chain = try chain(of: shard)
        return Self.next(in: try iterator(of: chain[chain.count - 1].name, at: nil))
    }

    /// Reads one page with records, or up to the end of the log.
    private func read(_ shard: Int) throws {
        var mayLocateAgain = true
        while true {
            do {
                if try readPage(of: shard) { return }
            } catch ControlFailure.refused(let refusal) {
                switch DynamoError.Kind(rawValue: refusal.code ?? "") {
                case .expiredIterator?: cursors[shard] = Cursor(next: cursors[shard].next)
                case .validation? where mayLocateAgain:
                    // The shard has closed just before the position since it was listed.
                    mayLocateAgain = false
                    cursors[shard] = Cursor(next: cursors[shard].next)
                case .trimmedData?:
                    throw gone(
                        "the changes after this position are older than 24 hours, or the database may have lost writes")
                default: throw ControlFailure.refused(refusal)
                }
            }
        }
    }

    /// Returns false if the page was empty, and the last of a shard that has a child.
    private func readPage(of shard: Int) throws -> Bool {
        if cursors[shard].iterator == nil { try begin(shard) }
        let body = try ask("GetRecords") { $0.member("ShardIterator", cursors[shard].iterator ?? "") }
        let page = JSONMembers(body[...])
        let records = try page.elements("Records").map { try WatchedRecord($0, schema) }
        try show(records.filter { isWanted($0.stored) })
        if let last = records.last { cursors[shard].next = last.number + 1 }
        guard page["NextShardIterator"] == nil else {
            advance(shard, to: page.text("NextShardIterator"))
            return true
        }
        try leaveSegment(of: shard)
        return !records.isEmpty || cursors[shard].isClosed
    }

    private func begin(_ shard: Int) throws {
        let segment = try cursors[shard].segment ?? locate(cursors[shard].next, in: try chain(of: shard))
        cursors[shard].segment = segment
        advance(shard, to: try iterator(of: segment, at: cursors[shard].next))
    }

    /// A number from before the oldest shard leads to that one, and the node tells whether records were missed.
    private func locate(_ next: UInt64?, in chain: [ListedSegment]) -> SegmentName {
        (chain.first { $0.last ?? .max >= next ?? .max } ?? chain[chain.count - 1]).name
    }

    /// Only the last shard of a disabled stream ends without a successor.
    private func leaveSegment(of shard: Int) throws {
        guard let ended = cursors[shard].segment else { preconditionFailure("a shard has ended that was not read") }
        let chain = try chain(of: shard)
        let afterEnded: UInt64 = chain.first { $0.name == ended }?.last.map { $0 + 1 } ?? 0
        let next: UInt64 = max(cursors[shard].next ?? 0, afterEnded)
        cursors[shard].iterator = nil
        // An iterator skips the numbers of empty shards, so the position may lie beyond the child.
        cursors[shard].segment = chain.first { $0.name > ended && $0.last ?? .max >= next }?.name
        cursors[shard].isClosed = cursors[shard].segment == nil
        if !cursors[shard].isClosed { cursors[shard].next = next }
    }

    private func isWanted(_ key: ItemKey) -> Bool {
        prefix.admits(key) || hexadecimalPrefix.map { key.text.starts(with: $0) } == true
    }

    private func iterator(of segment: SegmentName, at next: UInt64?) throws -> String {
        let body = try ask("GetShardIterator") {
            $0.member("StreamArn", arn)
            $0.member("ShardId", segment.text)
            $0.member("ShardIteratorType", next == nil ? "LATEST" : next == 0 ? "TRIM_HORIZON" : "AT_SEQUENCE_NUMBER")
            guard let next, next > 0 else { return }
            $0.member("SequenceNumber", SequenceNumber(record: next, shard: segment.shard).text)
        }
        return JSONMembers(body[...]).text("ShardIterator")
    }

    /// The third field of an iterator is the number of its next record.
    private static func next(in iterator: String) -> UInt64? {
        iterator.split(separator: "|").dropFirst(2).first.flatMap { UInt64($0) }
    }

    private func advance(_ shard: Int, to iterator: String) {
        cursors[shard].iterator = iterator
        if let next = Self.next(in: iterator) { cursors[shard].next = next }
    }

    private func show(_ records: [WatchedRecord]) throws {
        guard !records.isEmpty else { return }
        let body = JSONWriter.line { $0.array("Records", records) { json, record in json.raw { $0 += record.json } } }
        try session.show(body, list: "Records") { records.flatMap { $0.line(keysOnly: command.keysOnly) } }
    }
}

private struct ListedSegment {
    let name: SegmentName
    /// Nil while it is open.
    let last: UInt64?

    init?(_ shard: JSONMembers) {
        guard let name = SegmentName(shard.text("ShardId")) else { return nil }
        self.name = name
        last = SequenceNumber(JSONMembers(shard["SequenceNumberRange"] ?? []).text("EndingSequenceNumber"))?.record
    }
}
