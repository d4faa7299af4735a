/// Deliberate bugs, such as a skipped disk sync, that `make mutants` enables to test that the simulation detects them.
/// Each bug is one line next to the code that it breaks. In all other builds that line has no effect.
package enum PlantedFault: String, CaseIterable, Sendable {
    case skipSync = "skip-sync"
    case ackBeforeW = "ack-before-w"
    case oneRoundStrongWrite = "one-round-strong-write"
    case noWriteBack = "no-write-back"
    case readBeforeWHold = "read-before-w-hold"
    case versionWithoutWriteID = "version-without-write-id"
    case offsetIgnored = "offset-ignored"
    case liarFollowed = "liar-followed"
    case olderWinsInBatch = "older-wins-in-batch"
    case wallClockDeadlines = "wall-clock-deadlines"
    case twoRecords = "two-records"
    case tableGenerationIgnored = "table-generation-ignored"
    case hintAckDeletesNewer = "hint-ack-deletes-newer"
    case hintsForgotten = "hints-forgotten"
    case hintVersionIgnored = "hint-version-ignored"
    case tombstonePurgedEarly = "tombstone-purged-early"
    case noMemoryOfPurge = "no-memory-of-purge"
    case markWithoutComparing = "mark-without-comparing"
    case emptyDiskVotes = "empty-disk-votes"
    case damageCountsAsAbsent = "damage-counts-as-absent"
    case leafNotUpdated = "leaf-not-updated"
    case olderOverNewer = "older-over-newer"
    case ackBeforeReader = "ack-before-reader"
    case catalogUncut = "catalog-uncut"
    case roomNotAsked = "room-not-asked"
    case readCountsLostStore = "read-counts-lost-store"
    case lateAnswerCounts = "late-answer-counts"
    case recoveryWaitsOwnFlag = "recovery-waits-own-flag"
    case markNotAdopted = "mark-not-adopted"
    case catalogsByDeletionQuorum = "catalogs-by-deletion-quorum"
    case promiseSparesHeldKeys = "promise-spares-held-keys"
    case batchAnswerOrder = "batch-answer-order"
    case nameForgottenWithoutFloor = "name-forgotten-without-floor"
    case periodsByClock = "periods-by-clock"
    case oldTableNotPassedOn = "old-table-not-passed-on"
    case periodNotShared = "period-not-shared"
    case arrivingTableUnreported = "arriving-table-unreported"
    case creationAsksMajority = "creation-asks-majority"
    case forgottenTableKept = "forgotten-table-kept"
    case emptyDiskTakesOldTable = "empty-disk-takes-old-table"
    case renamedDiskKeepsTable = "renamed-disk-keeps-table"
    case unawareSenderTrusted = "unaware-sender-trusted"
    case lastIntactDiskWaits = "last-intact-disk-waits"
    case emptyDiskConfirms = "empty-disk-confirms"
    case sealIgnored = "seal-ignored"
    case quorumOfOldMembers = "quorum-of-old-members"
    case changeEndsEarly = "change-ends-early"
    case copiedFromOneReplica = "copied-from-one-replica"
    case formerMarkKept = "former-mark-kept"
    case storeOfFailedMemberListed = "store-of-failed-member-listed"
    case replacedStoreAccepts = "replaced-store-accepts"
    case promisesNotInherited = "promises-not-inherited"
    case ackOfReplacedStore = "ack-of-a-replaced-store"
    case acceptanceForgotten = "acceptance-forgotten"
    case recoveryUnderEndedChange = "recovery-under-ended-change"
    case replacedNewcomerVotes = "replaced-newcomer-votes"
    case firstRoundOfR = "first-round-of-r"
    case sourceAtOldEpoch = "source-at-old-epoch"
    case epochJudgedAtReceipt = "epoch-judged-at-receipt"
    case leavingCopyUndrained = "leaving-copy-undrained"
    case frozenSourceSkipped = "leave-without-drain-of-a-frozen"
    case readyOfOlderJoint = "ready-of-an-older-joint"
    case readyOfLostStore = "ready-of-a-lost-store"
    case learnerCounted = "learner-counted"
    case learningInQuorums = "learning-in-quorums"
    case jointWithDeadNewcomer = "joint-with-dead-newcomer"
    case eventualReadAtLearner = "eventual-read-at-learner"
    case returningCopyKeepsPurgedRows = "returning-copy-keeps-purged-rows"
    case markAdoptedBeforeRows = "mark-adopted-before-rows"
    case pageUnfiltered = "page-unfiltered"
    case purgeWhileJoint = "purge-while-joint"
    case droppedBeforeStable = "dropped-before-stable"
    case firstAbsentMemberKept = "first-absent-member-kept"
    case copyWaitsForFailedMember = "copy-waits-for-failed-member"
    case loneMemberDecides = "lone-member-decides"
    case acceptedRecordIgnored = "accepted-record-ignored"
    case absentForOneReplica = "absent-for-one-replica"
    case fenceNotKept = "fence-not-kept"
    case fencesForgotten = "fences-forgotten"
    case copyPassesFence = "copy-passes-fence"
    case fenceAtOne = "fence-at-one"
    case fenceOfOldMembers = "fence-of-old-members"
    case overtakenCounts = "overtaken-counts"
    case cutIgnored = "cut-ignored"
    case attemptsForgotten = "attempts-forgotten"
    case repeatedRequestExecuted = "repeated-request-executed"
    case lateRequestExecuted = "late-request-executed"
    case nonvoterAcknowledges = "nonvoter-acknowledges"
    case fencesNotSettled = "fences-not-settled"
    case fenceAgeReset = "fence-age-reset"
    case fencesNotMoved = "fences-not-moved"
    case outdatedCallExecuted = "outdated-call-executed"
    case acksKeptAcrossRecords = "acks-kept-across-records"
    case fenceUnsynced = "fence-unsynced"
    case readBeforeFence = "read-before-fence"
    case supersededByMarkRefused = "superseded-by-mark-refused"
    case concludeWithoutFence = "conclude-without-fence"
    case ballotUsedTwice = "ballot-used-twice"
    case conditionOnLookOnly = "condition-on-look-only"
    case recoveringGrantsNone = "recovering-grants-none"
    case recoveringGrantCountsAlone = "recovering-grant-counts-alone"
    case unconfirmedAcks = "unconfirmed-acks"
    case rowsBeforeFences = "rows-before-fences"
    case settleNever = "settle-never"
    case fenceNotHeldOff = "fence-not-held-off"
    case ballotReusedAfterRestart = "ballot-reused-after-restart"
    case levelOfOneMember = "level-of-one-member"
    case levelNeedsReports = "level-needs-reports"
    case propertiesNotPassedOn = "properties-not-passed-on"
    case secondClusterServes = "second-cluster-serves"
    case candidateEndsLearning = "candidate-ends-learning"
    case successorStaysReady = "successor-stays-ready"
    case restoreIgnoresTombstone = "restore-ignores-tombstone"
    case restoreWritesBlindly = "restore-writes-blindly"

#if PLANTED_FAULTS
    /// The known mistake that this process makes on purpose, to test whether the simulation detects it. Set once,
    /// before any node exists.
    nonisolated(unsafe) package static var planted: PlantedFault?

    /// The second fault that is planted together with this one. Where two rules prevent the same failure and each of
    /// them suffices, the simulation can show the failure only if both rules are broken.
    private var companion: PlantedFault? {
        switch self {
        case .outdatedCallExecuted: .fencesNotMoved
        case .ballotReusedAfterRestart: .acceptanceForgotten
        default: nil
        }
    }
#endif

    @inline(__always)
    package var isPlanted: Bool {
#if PLANTED_FAULTS
        guard let planted = unsafe Self.planted else { return false }
        return planted == self || planted.companion == self
#else
        false
#endif
    }
}
