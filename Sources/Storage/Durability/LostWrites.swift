internal import Cluster

/// Acknowledged writes that are missing from a data directory, found before the database is opened.
struct LostWrites: Equatable {
    /// The evidence that writes are missing, such as the name of a log file that was cut; worded as a part of a
    /// sentence for the operator.
    let evidence: String
    /// Whether acknowledged writes are certainly missing. False if the machine stopped before RocksDB's log was synced:
    /// writes are lost then only if there were some after the last sync.
    let isCertain: Bool
}

extension LostWrites {
    /// Finds out whether acknowledged writes are missing from the data directory, by comparing RocksDB's log with the
    /// record that the last run of the node has left. `openedSequence` opens the database and returns its last sequence
    /// number; it is called only if the log alone does not show that the acknowledged writes are there.
    static func find(
        in directory: String, since record: DurabilityRecord, openedSequence: () -> UInt64?
    ) -> LostWrites? {
        // Writes that were not synced are lost only when the machine restarts, not when the process ends.
        let isSameRun = record.machineRun != 0 && record.machineRun == DurabilityFile.machineRun
        let mayLackTail = record.syncsAtIntervals && !record.isClosed && !isSameRun
        guard let files = LogFiles(in: directory) else { return nil }
        // RocksDB removes a log file when all its rows have reached table files, and changes the manifest before that.
        // So the log file that the last run recorded as needed must still exist if the manifest has not changed since.
        let isSameManifest = files.manifest?.number == record.manifestNumber
            && files.manifest?.bytes == record.manifestBytes && record.oldestLog > 0
        if isSameManifest {
            let oldest = files.logs.first { $0.number == record.oldestLog }
            guard let oldest, mayLackTail || oldest.bytes >= record.oldestLogBytes else {
                return LostWrites(evidence: state(of: oldest, number: record.oldestLog), isCertain: true)
            }
        }
        if mayLackTail {
            let event = record.machineRun == 0 ? "the process or the machine" : "the machine"
            return LostWrites(
                evidence: "\(event) stopped while the node ran with --sync interval, which may have lost the last "
                    + "acknowledged writes", isCertain: false)
        }
        var scan = LogScan()
        for log in files.logs where !isSameManifest || log.number >= record.oldestLog {
            scan.read(log: log.number, in: directory, continuing: isSameManifest)
        }
        if let gap = scan.gap {
            return LostWrites(
                evidence: "rows are missing before offset \(gap.offset) of the log file \(LogFiles.name(gap.log))",
                isCertain: true)
        }
        let acknowledged = record.writtenSequence
        guard scan.nextSequence ?? 0 <= acknowledged, let opened = openedSequence(), opened < acknowledged else {
            return nil
        }
        // The lost writes were in the newest log file. Its number can be higher than the recorded one, because RocksDB
        // has perhaps begun further log files since the number was recorded.
        let newest = files.logs.last { $0.number >= record.newestLog }
        let evidence = newest == nil && !isSameManifest
            ? "the log file \(LogFiles.name(record.newestLog)) or a later one is missing"
            : state(of: newest, number: record.newestLog)
        return LostWrites(
            evidence: evidence
                + " (the store ends at row \(opened), and \(acknowledged) were acknowledged)", isCertain: true)
    }

    /// Describes the writes that are lost because RocksDB's log is damaged. `sequence` is the sequence number of the
    /// last row before the damage.
    init(inDamagedLogOf directory: String, after sequence: UInt64) {
        let logs = LogFiles(in: directory)?.logs ?? []
        let damaged = logs.last { log in
            var scan = LogScan()
            scan.read(log: log.number, in: directory, continuing: false)
            return scan.firstSequence ?? .max <= sequence + 1
        }
        let name = (damaged ?? logs.first).map { LogFiles.name($0.number) } ?? "unknown"
        self.init(evidence: "the log file \(name) is damaged behind row \(sequence)", isCertain: true)
    }

    private static func state(of log: LogFiles.File?, number: UInt64) -> String {
        guard let log else { return "the log file \(LogFiles.name(number)) is missing" }
        return "the log file \(LogFiles.name(log.number)) is \(log.bytes == 0 ? "empty" : "cut short")"
    }
}

extension ClusterRecord {
    /// Whether other members hold copies of this node's items, according to the stored cluster record. False during the
    /// bootstrap, when there are no items yet.
    static func hasReplicas(stored bytes: [UInt8]?) -> Bool {
        bytes.flatMap(ClusterRecord.init(stored:)).map { $0.quorums.replicas > 1 } ?? false
    }
}
