import ArgumentParser
import Cluster
import Foundation
import Simulation

@main
struct SimulateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "simulate",
        abstract: "Runs the cluster code under simulated faults and checks its consistency guarantees.",
        discussion: """
            Each seed determines one run: the same seed gives an identical run in every process. Prints one summary
            line. For a run that violates a guarantee it also prints the violation, the command that replays the run,
            and the file with its transcript, and exits with status 1.
            """)

    @Option(help: "Number of seeds.")
    var seeds = 1000

    @Option(help: "First seed.")
    var first: UInt64 = 1

    @Option(help: "Run only this seed, in this process, and print its result.")
    var seed: UInt64?

    @Flag(help: "With --seed: print the transcript.")
    var transcript = false

    @Option(help: "Number of worker processes.")
    var jobs = ProcessInfo.processInfo.activeProcessorCount

    @Option(help: "Activate this planted fault (only in a debug build, or that of `make mutants`).")
    var fault: String?

    @Option(help: "Produce this situation in every run instead of random faults.")
    var situation: Situation?

    @Flag(help: "Run the seeds once for each situation, and for each of its sizes.")
    var situations = false

    @Flag(help: "Offer every edit for which an offer is safe, also while faults would make offers pause.")
    var withoutPauses = false

    @Option(help: "Directory for the transcripts of failed seeds.")
    var transcripts = ".build/simulation"

    @Flag(help: "Check that each planted fault is detected (only in a debug build, or that of `make mutants`).")
    var mutants = false

    @Option(help: "With --mutants: all faults that a script exposes, and the quarter of the others that this picks.")
    var sample: Int?

    @Option(parsing: .upToNextOption, help: "Only count messages, rows and bytes with so many healthy members.")
    var countMessages: [Int] = []

    @Flag(help: "Continue after a failed seed.")
    var keepGoing = false

    @Flag(help: .hidden)
    var worker = false

    func validate() throws {
        guard seeds > 0, jobs > 0 else { throw ValidationError("--seeds and --jobs must be at least 1") }
        if situations, seed != nil || situation != nil {
            throw ValidationError("--situations excludes --seed and --situation")
        }
        if withoutPauses, situations || mutants {
            throw ValidationError("--without-pauses excludes --situations and --mutants")
        }
        if transcript, seed == nil { throw ValidationError("--transcript requires --seed") }
        guard countMessages.allSatisfy((3...MembershipLimits.nodes).contains) else {
            throw ValidationError("--count-messages takes numbers from 3 to \(MembershipLimits.nodes)")
        }
    }

    func run() throws {
        try plant()
        guard countMessages.isEmpty else { return try countMessages.forEach(printCensus) }
        if let seed { return try replay(seed) }
        if worker { return work() }
        if mutants {
            guard try Mutants(jobs: jobs, sample: sample).run() else { throw ExitCode(1) }
            return
        }
        guard situations else { return try runSeeds(of: situation) }
        var hasFailed = false
        for situation in Situation.allCases {
            print(situation.rawValue, terminator: ": ")
            do { try runSeeds(of: situation) } catch is ExitCode { hasFailed = true }
        }
        if hasFailed { throw ExitCode(1) }
    }

    private func runSeeds(of situation: Situation?) throws {
        let variant = Variant(fault: fault, situation: situation, pausesOffers: !withoutPauses)
        let count = situations ? seeds * (situation?.sizes?.count ?? 1) : seeds
        let pool = WorkerPool(first: first, seeds: count, jobs: jobs, variant: variant, stopsAtFailure: !keepGoing)
        let totals = try pool.run()
        for failure in totals.failures { try report(failure, of: variant) }
        print(totals.line)
        if !totals.failures.isEmpty { throw ExitCode(1) }
    }

    private func printCensus(members: Int) throws {
        let census = MessageCensus(members: members)
        if let failure = census.failure { throw ValidationError("with \(members) members, \(failure)") }
        print(
            "\(members) members: PutItem \(census.put), Query \(census.query), heartbeats in an interval "
                + "\(census.heartbeats) of \(census.heartbeatBytes) bytes, others in an idle second \(census.idle), "
                + "bytes in an idle second \(census.idleBytes)")
        for (name, cost) in [("a Scan", census.pages.scan), ("25 of an index", census.pages.query)] {
            print(String(format: "  each item of \(name): %.1f rows read, %.0f bytes sent", cost.rows, cost.bytes))
        }
        fflush(nil)
    }

    private func plant() throws {
        guard let fault else { return }
        guard let planted = PlantedFault(rawValue: fault) else {
            let names = PlantedFault.allCases.map(\.rawValue).joined(separator: ", ")
            throw ValidationError("unknown planted fault \(fault); --fault must be one of \(names)")
        }
        #if PLANTED_FAULTS
        PlantedFault.planted = planted
        #else
        throw ValidationError("this build has no planted faults such as \(planted.rawValue); use a debug build")
        #endif
    }

    private func execute(_ seed: UInt64) -> Run.Outcome {
        Run(seed: seed, situation: situation, pausesOffers: !withoutPauses, keepsTranscript: transcript).execute()
    }

    private func replay(_ seed: UInt64) throws {
        let outcome = execute(seed)
        for line in outcome.transcript { print(line) }
        if let failure = outcome.failure { print("seed \(seed): \(failure)") }
        var totals = Totals()
        totals.add(outcome)
        print("\(totals.line), transcript hash \(String(outcome.transcriptHash, radix: 16))")
        if outcome.failure != nil { throw ExitCode(1) }
    }

    /// Executes one simulated run for each seed. Prints a line before and after each run, for the process that started
    /// this one.
    private func work() {
        for seed in first..<(first + UInt64(seeds)) {
            print(WorkerMessage.begun(seed).text)
            // Writes the printed line to standard output at once, because a crash in the following run would lose it.
            fflush(nil)
            let outcome = execute(seed)
            print(WorkerMessage.ended(outcome).text)
            if outcome.failure != nil, !keepGoing { return }
        }
    }

    private func report(_ failure: Totals.Failure, of variant: Variant) throws {
        let command = ["--seed", "\(failure.seed)", "--transcript"] + variant.arguments
        try FileManager.default.createDirectory(atPath: transcripts, withIntermediateDirectories: true)
        let file = "\(transcripts)/seed-\(failure.seed).txt"
        guard FileManager.default.createFile(atPath: file, contents: nil) else {
            throw ValidationError("cannot write \(file)")
        }
        let process = Process()
        process.executableURL = WorkerPool.executable
        process.arguments = command
        process.standardOutput = FileHandle(forWritingAtPath: file)
        process.standardError = process.standardOutput
        try process.run()
        process.waitUntilExit()
        print("seed \(failure.seed): \(failure.sentence)")
        print("  replay: simulate \(command.joined(separator: " "))")
        print("  transcript: \(file)")
    }
}

extension Situation: ExpressibleByArgument {}
