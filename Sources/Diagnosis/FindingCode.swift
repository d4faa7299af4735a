/// The kinds of findings. Programs read these names, so they never change.
///
/// The order matters: findings of one severity are listed in it, and a cause stands before all its symptoms.
package enum FindingCode: String, CaseIterable, Sendable {
    // Causes
    case noCluster = "no_cluster"
    case diskHung = "disk_hung"
    case writesRefused = "writes_refused"
    case noQuorum = "no_quorum"
    case versionsConflict = "versions_conflict"
    case crashLoop = "crash_loop"
    case membersDisagree = "members_disagree"
    case peerMessagesRefused = "peer_messages_refused"
    case zoneDown = "zone_down"
    case memberDown = "member_down"
    case descriptorsLow = "descriptors_low"
    case writesStalled = "writes_stalled"
    case memoryShort = "memory_short"
    case cpuStarved = "cpu_starved"
    case nodeStalled = "node_stalled"
    case diskSlow = "disk_slow"
    case linkBroken = "link_broken"
    case linkLossy = "link_lossy"
    case linkSlow = "link_slow"
    case memberSlow = "member_slow"
    case dataDamaged = "data_damaged"
    case clockWrong = "clock_wrong"
    case keyMismatch = "key_mismatch"
    case settingsDiffer = "settings_differ"
    case certificateExpires = "certificate_expires"
    case diskLow = "disk_low"
    case zoneRisk = "zone_risk"
    case streamUnsynced = "stream_unsynced"
    case streamReaderBehind = "stream_reader_behind"
    case recovering
    case highLoad = "high_load"

    // Symptoms
    case memberUnknown = "member_unknown"
    case replicationFailing = "replication_failing"
    case connectionsRefused = "connections_refused"
    case clientsRefused = "clients_refused"
    case overloaded
    case requestsFailing = "requests_failing"
    case requestsSlow = "requests_slow"
    case replicaBehind = "replica_behind"
    case hintsDropped = "hints_dropped"
    case writesUndecided = "writes_undecided"
    case transactionsUnfinished = "transactions_unfinished"
    case streamBehind = "stream_behind"
    case expiryBehind = "expiry_behind"
    case archiveLate = "archive_late"
    case archiveDamaged = "archive_damaged"
    case archiveMissedChanges = "archive_missed_changes"
    case archiveNotThinned = "archive_not_thinned"
    case archiveLocal = "archive_local"

    // Mostly notices
    case membersChanging = "members_changing"
    case recordBehind = "record_behind"
    case recentIncident = "recent_incident"
    case nodeRestarted = "node_restarted"
    case feedBehind = "feed_behind"
    case feedReadersReset = "feed_readers_reset"
    case purgeBlocked = "purge_blocked"
    case versionsDiffer = "versions_differ"
    case telemetryDropped = "telemetry_dropped"
    case historyIncomplete = "history_incomplete"
    case encryptionWithoutEffect = "encryption_without_effect"
    case recoveryWithoutEffect = "recovery_without_effect"
    case lastBackup = "last_backup"
    case unsafeSetting = "unsafe_setting"

    private static let troubleOfClients: Set<FindingCode> = [.overloaded, .requestsFailing, .requestsSlow]

    /// Follows when a replica does its work late or not at all.
    private static let backlog: Set<FindingCode> = troubleOfClients.union([
        .memberSlow, .replicationFailing, .replicaBehind, .hintsDropped, .writesUndecided, .transactionsUnfinished,
        .streamBehind, .expiryBehind, .recordBehind, .purgeBlocked,
    ])

    /// Follows when a whole process or machine answers late or not at all.
    private static let silence: Set<FindingCode> = backlog.union([.linkBroken, .linkLossy, .linkSlow, .memberUnknown])

    /// The kinds of findings that a finding of this kind explains, if they concern its member.
    var symptoms: Set<FindingCode> {
        switch self {
        case .diskHung: Self.backlog.union([.writesStalled, .diskSlow, .writesRefused])
        case .writesStalled: Self.backlog.union([.diskSlow])
        case .memoryShort: Self.silence.union([.nodeStalled, .diskSlow])
        case .cpuStarved: Self.backlog.union([.nodeStalled, .linkSlow, .memberUnknown])
        case .descriptorsLow: Self.silence.union([.connectionsRefused, .clientsRefused])
        case .membersDisagree: Self.silence.union([.peerMessagesRefused])
        case .noCluster, .crashLoop, .memberDown, .peerMessagesRefused, .nodeStalled, .linkBroken: Self.silence
        case .zoneDown: Self.silence.union([.memberDown])
        case .linkLossy: Self.silence.union([.connectionsRefused])
        case .linkSlow, .memberSlow: Self.backlog.union([.memberUnknown])
        case .writesRefused, .noQuorum, .diskSlow, .recovering: Self.backlog
        case .replicationFailing: [.replicaBehind, .hintsDropped]
        case .clockWrong: [.expiryBehind]
        case .keyMismatch, .connectionsRefused: [.clientsRefused]
        case .highLoad, .overloaded: [.requestsSlow]
        default: []
        }
    }
}
