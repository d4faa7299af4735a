internal import Cluster
internal import Observability
internal import Reactor
internal import Storage

/// The node's log: writes events and access lines to one descriptor. Only the event loop may use it.
final class NodeLog {
    /// How long, in milliseconds, a node that stops waits for its last log lines to be written if the reader of the log
    /// is stuck.
    private static let closeMilliseconds = 1000

    private let writer: LogWriter
    private var encoder: LogEncoder
    /// Events below this level are not logged. The level can be changed while the node runs.
    var level: LogLevel
    private let logsRequests: Bool
    /// Exports a log line to a collector. The argument is a function that appends the encoded log record to a buffer.
    /// Nil if the log is not exported.
    var exportRecord: (((inout [UInt8]) -> Void) -> Void)?

    init(_ configuration: NodeConfiguration, descriptor: Int32, file: LogFile? = nil) throws(StartError) {
        guard let writer = LogWriter(descriptor: descriptor, file: file) else {
            throw StartError("cannot start the log's thread; raise the system's limit on threads")
        }
        self.writer = writer
        encoder = LogEncoder(format: configuration.logFormat, nodeID: configuration.nodeID.description)
        level = configuration.logLevel
        logsRequests = configuration.accessLog != .off && configuration.accessLog != .errors
    }

    var droppedLines: UInt64 { writer.droppedLines }

    /// Writes a log line about an event and flushes it at once, so that the line is in the log even if the event ends
    /// the process.
    func write(_ level: LogLevel, _ message: String, _ fields: [LogField] = []) {
        event(level, message, fields)
        flush()
    }

    func info(_ message: String, _ fields: [LogField] = []) { write(.info, message, fields) }

    func warn(_ message: String, _ fields: [LogField] = []) { write(.warn, message, fields) }

    /// Writes the log line of a slow request. It is not flushed at once, because an overloaded node writes such a line
    /// for every request.
    func slowRequest(_ fields: [LogField]) { event(.warn, "slow request", fields) }

    /// Logs an operation that this node did as a replica for a client request whose trace is recorded, so that the
    /// request can be found in the log of every node that took part.
    func replicated(_ operation: ReceivedOperation) {
        guard logsRequests else { return }
        event(.info, "replicated", [
            LogField("operation", .text(operation.kind.rawValue)),
            LogField("table", .text(operation.table.name.description)),
            LogField("source_node", .text(operation.sender.description)),
            LogField("result", .text(operation.succeeded ? "success" : "failure")),
            LogField("duration_ms", .duration(nanoseconds: operation.nanoseconds)),
        ] + operation.trace.logFields)
    }

    func access(_ record: AccessRecord) {
        writer.beginLine()
        encoder.append(record, to: &writer.gathered)
        writer.endLine()
        exportRecord?({ OTLPLogs.append(record, to: &$0) })
    }

    /// Writes a batch of exported spans to the log as one line. `line` is already encoded and ends with a line feed.
    func spans(_ line: [UInt8]) {
        writer.beginLine()
        writer.gathered += line
        writer.endLine()
    }

    func flush() { writer.flush() }

    func close() { writer.close(withinMilliseconds: Self.closeMilliseconds) }

    private func event(_ level: LogLevel, _ message: String, _ fields: [LogField]) {
        guard level >= self.level else { return }
        let now = EventLoop.wallMilliseconds() * 1_000_000
        let record = EventRecord(wallNanoseconds: now, level: level, message: message, fields: fields)
        writer.beginLine()
        encoder.append(record, to: &writer.gathered)
        writer.endLine()
        exportRecord?({ OTLPLogs.append(record, to: &$0) })
    }
}

// Log lines about the start of the node, its bootstrap and the state of its store.
extension NodeLog {
    func started(_ services: NodeServices, _ store: Store) {
        let configuration = services.configuration
        let cluster = configuration.cluster
        let record = services.member.record
        let quorums = record?.quorums ?? cluster.quorums
        var fields = [
            LogField("address", .text(services.address.description)),
            LogField("advertise", .text(services.advertise.description)),
            LogField("data_dir", .text(configuration.dataDirectory)),
            LogField("n", .integer(quorums.replicas)),
            LogField("r", .integer(quorums.read)),
            LogField("w", .integer(quorums.write)),
            LogField("members_expected", .integer(record?.memberIndexes.count ?? cluster.bootstrapExpect)),
            LogField("members_known", .integer(services.member.members.count)),
            LogField("store_id", .text(store.storeID.description)),
            LogField("boot", .integer(Int(store.bootCounter))),
            LogField("tables", .integer(services.tables.all.count)),
            LogField("version", .text(Build.version)),
            LogField("traces", .text(services.tracing.sentence)),
        ]
        if !cluster.seeds.isEmpty {
            fields.append(LogField("seeds", .text(cluster.seeds.map(\.description).joined(separator: ","))))
        }
        info("node started", fields)
        if configuration.access.tokens == nil, cluster.secret == nil {
            info("no tokens and no cluster secret: every program on this machine may give commands of operators")
        }
        for warning in configuration.startWarnings(isBootstrapped: services.member.record != nil) { warn(warning) }
    }

    func bootstrapped(_ record: ClusterRecord) {
        let isSingleNode = record.memberIndexes.count == 1
        info(isSingleNode ? "serving as a single node: N=1, one copy of each item" : "serving: bootstrap complete", [
            LogField("n", .integer(record.quorums.replicas)),
            LogField("r", .integer(record.quorums.read)),
            LogField("w", .integer(record.quorums.write)),
            LogField("partitions", .integer(record.partitions)),
            LogField("members", .text(record.nodeIDs.map(\.description).joined(separator: ","))),
            LogField("cluster_id", .text(record.clusterID.description)),
        ])
    }

    /// Logs that damaged data was found on the disk, with the file and the offset if they are known, and with advice
    /// for the operator. Called once for each damage.
    func damaged(_ place: DamagedPlace, advice: String) {
        var fields = [LogField("file", .text(place.file ?? "unknown"))]
        if let offset = place.offset { fields.append(LogField("offset", .integer(Int(clamping: offset)))) }
        fields.append(LogField("reason", .text("\(place.reason); \(advice)")))
        write(.error, "damaged data on the disk: this node does not vote for it; check the disk", fields)
    }

    /// Logs at the start of the node if the store has lost acknowledged writes or rejects new ones.
    func opened(_ store: Store, _ member: ClusterNode) {
        if let lostWrites = store.lostWrites {
            let result = member.isRecovering
                ? "this node recovers from the other members before it votes; \(member.adviceForSimultaneousLoss)"
                : "they are gone"
            write(.error, "store has lost acknowledged writes", [
                LogField("reason", .text("\(lostWrites); \(result)"))
            ])
        }
        if store.state != .writable { storeChanged(store) }
    }

    func restored(logs: [String]) {
        write(.error, "log file of the store removed or cut", [
            LogField("reason", .text(
                "\(logs.joined(separator: ", ")): nothing is lost, its rows are in table files now; keep other "
                    + "programs out of the data directory"))
        ])
    }

    func storeChanged(_ store: Store) {
        if let problem = store.problem {
            write(.error, "store rejects writes", [LogField("reason", .text(problem))])
        } else {
            info("store accepts writes again")
        }
    }
}
