internal import Base
internal import HTTPClient
#if canImport(Glibc)
internal import Glibc
#else
internal import Darwin
#endif

/// Stores the items of many lines with batch requests, several at a time.
///
/// Lines that a node could not save for the moment are sent again; to save an item twice does no harm. If a node
/// refuses a whole batch because of one line, the batch is halved until that line is alone.
final class Import {
    /// One item to import: its line number in the input, its key, and the encoded operation that stores it as part of a
    /// batch request.
    struct Row {
        let line: Int
        let key: ArraySlice<UInt8>
        let operation: [UInt8]
    }

    private enum Limits {
        static let batchRows = 200
        static let batchBytes = 1 << 20
        /// The number of seconds for which an import sends lines again that the cluster cannot save for the moment.
        static let patience = 120
    }

    private let session: Session
    private let table: String
    private let consistency: ConsistencyOption?
    private let parallel: Int
    private let maximumRefusals: Int
    private let progress = TransferProgress()
    private(set) var savedCount = 0
    private(set) var refusedCount = 0
    /// The number of the first input line that the import has neither saved nor refused yet. If the import fails, the
    /// user is told to continue at this line.
    private(set) var firstUnfinishedLine = 1
    private var line = 0
    /// An input line that was read and waits until an earlier line with the same key is saved.
    private var postponed: Row?

    init(
        _ session: Session, table: String, consistency: ConsistencyOption?, parallel: Int, maximumRefusals: Int
    ) {
        self.session = session
        self.table = table
        self.consistency = consistency
        self.parallel = parallel
        self.maximumRefusals = maximumRefusals
    }

    func run(_ lines: LineReader, from first: Int) throws {
        try session.chooseNode()
        firstUnfinishedLine = first
        Interruption.watch()
        defer { progress.end() }
        while true {
            if Interruption.hasCome { throw ControlFailure.interrupted }
            var batches: [[Row]] = []
            var keys: Set<ArraySlice<UInt8>> = []
            while batches.count < parallel, let batch = try nextBatch(lines, from: first, &keys) {
                batches.append(batch)
            }
            if batches.isEmpty { break }
            try save(batches)
            firstUnfinishedLine = postponed?.line ?? line + 1
            progress.show(savedCount, share: lines.share)
        }
    }

    /// Reads the lines of an import for one batch request. `keys` collects the item keys of all batches that are sent
    /// concurrently. A line whose key is already in `keys` waits until these batches are saved, so that the last line
    /// for each key wins.
    private func nextBatch(
        _ lines: LineReader, from first: Int, _ keys: inout Set<ArraySlice<UInt8>>
    ) throws -> [Row]? {
        var rows: [Row] = []
        var bytes = 0
        while rows.count < Limits.batchRows, bytes < Limits.batchBytes {
            guard let row = try postponed.take() ?? nextRow(lines, from: first) else { break }
            guard keys.insert(row.key).inserted else {
                postponed = row
                break
            }
            rows.append(row)
            bytes += row.operation.count
        }
        return rows.isEmpty ? nil : rows
    }

    private func nextRow(_ lines: LineReader, from first: Int) throws -> Row? {
        while let text = try lines.next() {
            line += 1
            guard line >= first, text.contains(where: { $0 > 0x20 }), !Self.endsExport(text) else { continue }
            if let row = Self.row(line, text) { return row }
            try refuse(line, #"it is not {"key":"...","item":{...}}"#)
        }
        return nil
    }

    /// Returns the batch operation that saves the item of one input line, or nil if the line is not a JSON object with
    /// a key and an item.
    static func row(_ line: Int, _ text: ArraySlice<UInt8>) -> Row? {
        let members = JSONMembers(text)
        guard let key = members["key"], key.first == UInt8(ascii: "\""),
            let item = members["item"], item.first == UInt8(ascii: "{")
        else { return nil }
        var operation = Array(#"{"op":"put","key":"#.utf8) + key
        operation += #","item":"#.utf8
        operation += item
        operation.append(UInt8(ascii: "}"))
        return Row(line: line, key: jsonStringContent(key) ?? key, operation: operation)
    }

    /// Whether `line` is the last line of a complete export. An import does not store this line, because it holds no
    /// item.
    static func endsExport(_ line: ArraySlice<UInt8>) -> Bool {
        line.starts(with: #"{"complete":true,"#.utf8)
    }

    private func save(_ batches: [[Row]]) throws {
        var waiting = batches
        var seconds = 0
        while !waiting.isEmpty {
            let sent = waiting.prefix(parallel)
            waiting.removeFirst(sent.count)
            let answers = session.answers(to: sent.map {
                (.batch(table, $0.map(\.operation), consistency), session.address)
            })
            var delay: ControlFailure?
            for (batch, answer) in zip(sent, answers) {
                switch try judge(batch, answer) {
                case .done: break
                case .halved(let halves): waiting += halves
                case .later(let rows, let reason):
                    waiting.append(rows)
                    delay = reason
                }
            }
            guard let delay else { continue }
            guard seconds < Limits.patience else { throw delay }
            seconds += 1
            sleep(1)
            // After a failure the import goes on with another node if one is ready. If no node answers, the same one is
            // tried again.
            try? session.chooseNode()
        }
    }

    private enum Verdict {
        case done
        case halved([[Row]])
        case later([Row], ControlFailure)
    }

    private func judge(_ batch: [Row], _ answer: Result<ClientResponse, ClientError>) throws -> Verdict {
        let response: ClientResponse
        switch answer {
        case .success(let received): response = received
        case .failure(let error):
            return .later(batch, .noAnswer(error, address: session.address, isWrite: true))
        }
        let refusal = ServerRefusal(status: response.status, body: response.body)
        switch response.status {
        case 200: return try results(batch, response.body)
        case 503: return .later(batch, .refused(refusal))
        case 400 where batch.count > 1, 413 where batch.count > 1:
            let middle = batch.count / 2
            return .halved([Array(batch[..<middle]), Array(batch[middle...])])
        case 400, 413:
            try refuse(batch[0].line, refusal.description)
            return .done
        default: throw ControlFailure.refused(refusal)
        }
    }

    /// Processes the server's response to a batch of items from the import file. Counts the saved items, reports the
    /// rejected ones, and returns those that must be sent again.
    private func results(_ batch: [Row], _ body: [UInt8]) throws -> Verdict {
        guard let list = JSONMembers(body[...])["results"], let results = jsonElements(of: list),
            results.count == batch.count
        else { throw ControlFailure.invalidAnswer("it has no \"results\" for each operation") }
        var again: [Row] = []
        var reason: ControlFailure?
        for (row, result) in zip(batch, results) {
            let status = JSONMembers(result)["status"].flatMap { Int(String(decoding: $0, as: UTF8.self)) } ?? 0
            let refusal = ServerRefusal(status: status, body: Array(result))
            switch status {
            case 200: savedCount += 1
            case 503:
                again.append(row)
                reason = .refused(refusal)
            case 404: throw ControlFailure.refused(refusal)
            default: try refuse(row.line, refusal.description)
            }
        }
        return reason.map { .later(again, $0) } ?? .done
    }

    private func refuse(_ line: Int, _ reason: String) throws(ControlFailure) {
        refusedCount += 1
        progress.end()
        Output.complain("line \(line): \(reason)")
        if refusedCount >= maximumRefusals { throw .linesRefused(refusedCount) }
    }
}
