import Cluster
import Foundation
import Simulation

/// The mutation test of the simulation: each planted fault must be detected within a hundred seeds, and the same build
/// without a planted fault must pass.
struct Mutants {
    /// The situations in which the simulation detects planted faults that random runs detect too rarely.
    private static let situations: [PlantedFault: Situation] = [
        .readBeforeWHold: .readOfOneCopy, .versionWithoutWriteID: .writesAtTheSameTime,
        .hintAckDeletesNewer: .hintReplacedInFlight, .noMemoryOfPurge: .rollbackBehindPurge,
        .markWithoutComparing: .purgeWithMissingItem, .emptyDiskVotes: .emptyDiskIsAsked,
        .damageCountsAsAbsent: .damagedItemIsAsked, .roomNotAsked: .overload,
        .readCountsLostStore: .diskLostDuringRead, .promiseSparesHeldKeys: .lateDeleteDuringPurge,
        .markNotAdopted: .diskLostDuringPurge, .recoveryWaitsOwnFlag: .frozenCoordinatorWithLongTimeout,
        .catalogsByDeletionQuorum: .tableUnknownToReachableMembers,
        .nameForgottenWithoutFloor: .nameForgottenByMostMembers,
        .periodsByClock: .tableDroppedAfterWrongClocks, .sealIgnored: .writeDuringDropOfEmptyTable,
        .lateAnswerCounts: .coordinatorFrozenPastDeadline, .tombstonePurgedEarly: .purgeWithMissingItem,
        .quorumOfOldMembers: .readByOutdatedMember, .changeEndsEarly: .newestItemOnLeavingMember,
        .formerMarkKept: .changingMembers,
        .copiedFromOneReplica: .newestItemOnLeavingMember, .loneMemberDecides: .membersRemoveEachOther,
        .acceptedRecordIgnored: .proposerFailsAfterDecision, .absentForOneReplica: .removedMemberIsAsked,
        .nonvoterAcknowledges: .diskLostAfterFence, .fencesNotSettled: .recoveryBesideFence,
        .fencesForgotten: .restartAfterFence, .copyPassesFence: .copyBesideFence,
        .attemptsForgotten: .attemptTakenFromOneReplica, .cutIgnored: .attemptBehindManyChanges,
        .repeatedRequestExecuted: .repeatedRequest, .lateRequestExecuted: .lateRequest,
        .fenceAgeReset: .settlingFailsDuringRecovery,
        .fencesNotMoved: .editCopiedAfterComparison,
        .acksKeptAcrossRecords: .acknowledgedDuringChange,
        .fenceUnsynced: .crashBeforeFenceIsSynced,
        .readBeforeFence: .hotKey,
        .supersededByMarkRefused: .readDuringPurge,
        .concludeWithoutFence: .hotKey,
        .ballotUsedTwice: .hotKey,
        .conditionOnLookOnly: .hotKey,
        .recoveringGrantsNone: .oneOfTwoLosesFence,
        .recoveringGrantCountsAlone: .settlingWithEmptyDisk,
        .unconfirmedAcks: .rollbackAfterFence,
        .rowsBeforeFences: .fenceEndsAfterComparison,
        .settleNever: .coordinatorDiesAfterEachRound,
        .fenceNotHeldOff: .editsInQuickSuccession,
        .fenceOfOldMembers: .editOfLeavingMember,
    ]
    /// The seeds with which the random runs for some planted faults begin, instead of 1, because they detect the fault
    /// sooner. This only saves time: if the fault is detected by other seeds after a change of the code, as many runs
    /// as for other faults are tried.
    private static let firstSeeds: [PlantedFault: UInt64] = [
        .wallClockDeadlines: 21, .twoRecords: 21, .catalogUncut: 17,
    ]
    private static let seedsAllowed = 100
    private static let seedsPerSituation = 20
    private static let unmodifiedSeeds = 200

    let jobs: Int

    /// Runs the mutation test of the simulation. Returns false if a planted fault was not detected, or if a run without
    /// a planted fault failed.
    func run() throws -> Bool {
        var allCaught = true
        print(Self.row("fault", "within", "caught at", "violation"))
        for fault in PlantedFault.allCases {
            let situation = Self.situations[fault]
            let isRandom = Scenario(seed: 1, situation: situation).script == nil
            let allowed = isRandom ? Self.seedsAllowed : Self.seedsPerSituation
            let first = situation == nil ? Self.firstSeeds[fault] ?? 1 : 1
            let pool = pool(from: first, seeds: allowed, fault: fault.rawValue, situation: situation)
            let caught = try pool.run().failures.first
            if caught == nil { allCaught = false }
            let violation = caught?.sentence.split(separator: "\n").first.map(String.init) ?? "NOT DETECTED"
            print(Self.row(fault.rawValue, "\(allowed)", caught.map { "seed \($0.seed)" } ?? "-", violation))
            fflush(nil)
        }
        var passes = try runUnmodified(seeds: Self.unmodifiedSeeds, situation: nil)
        for situation in Situation.allCases {
            passes = try runUnmodified(seeds: Self.seedsPerSituation, situation: situation) && passes
        }
        return allCaught && passes
    }

    /// Runs the simulation without a planted fault. Returns whether the cluster kept all of its guarantees.
    private func runUnmodified(seeds: Int, situation: Situation?) throws -> Bool {
        let failure = try pool(seeds: seeds, fault: nil, situation: situation).run().failures.first
        let name = situation.map { "none: \($0.rawValue)" } ?? "none"
        print(Self.row(name, "\(seeds)", failure.map { "seed \($0.seed)" } ?? "-", failure?.sentence ?? "no violation"))
        fflush(nil)
        return failure == nil
    }

    private func pool(from first: UInt64 = 1, seeds: Int, fault: String?, situation: Situation?) -> WorkerPool {
        WorkerPool(first: first, seeds: seeds, jobs: jobs, fault: fault, situation: situation, stopsAtFailure: true)
    }

    private static func row(_ fault: String, _ allowed: String, _ caught: String, _ violation: String) -> String {
        let columns = [(fault, 44), (allowed, 8), (caught, 11)].map { text, width in
            text + String(repeating: " ", count: max(1, width - text.count))
        }
        return columns.joined() + violation
    }
}
