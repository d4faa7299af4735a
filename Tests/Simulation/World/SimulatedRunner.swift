internal import Cluster
internal import Triggers

/// One process of `hedgehogctl trigger`. It carries out the steps of the same supervisor and lanes.
final class SimulatedRunner {
    struct Settings {
        var takeoverSeconds: Int = 2
        var policy = BatchQueue.Policy()
        var windowSeconds: Int = 0
        /// Decides on an invocation with so many records.
        var handler: (Int) -> Invocation = { _ in Invocation() }
    }

    struct Invocation {
        var milliseconds: Int = 5
        /// The place of the first record that fails; nil if all succeed.
        var failsAt: Int?
        /// Whether that failure is only reported, without `--report-batch-item-failures`.
        var isIgnored: Bool = false
    }

    enum Failure: Error {
        case gone, disabled
    }

    /// As in hedgehogctl, a wait notices the work of other threads within this time.
    static let checkMilliseconds: UInt64 = 50

    let name: String
    let link: TriggerLink
    let journal: TriggerJournal
    var settings: Settings
    var supervisor: TriggerSupervisor
    private(set) var events: [TriggerSupervisor.Event] = []
    /// How often it has started its lanes.
    private(set) var terms: Int = 0
    private(set) var failure: (any Error)?
    private let world: World
    private var thawedAt: UInt64?

    init(_ name: String, _ settings: Settings, _ world: World, _ nodes: [SimulatedNode], _ journal: TriggerJournal) {
        self.name = name
        self.settings = settings
        self.world = world
        self.journal = journal
        link = TriggerLink(world, nodes, journal)
        supervisor = TriggerSupervisor(
            runner: name, takeoverSeconds: settings.takeoverSeconds, closedStream: Failure.disabled)
        link.process.enqueue(step)
    }

    var hasEnded: Bool { link.process.isDead }

    /// Whether a freeze may have kept it from ending its invocations in time.
    var wasFrozen: Bool {
        let limit = UInt64(settings.takeoverSeconds) * 1_000_000
        return link.process.state == .frozen || thawedAt.map { world.now - $0 <= limit } ?? false
    }

    /// Its handlers end with it.
    func kill() {
        guard !hasEnded else { return }
        world.note("TRIGGER \(name) ends")
        link.process.die()
        for shard in 0..<StreamLimits.shards { journal.endInvocation(ofShard: shard, by: self) }
    }

    func freeze(withClocks: Bool) {
        guard link.process.state == .running else { return }
        world.note("FAULT \(name) is frozen\(withClocks ? " with its clocks" : "")")
        link.process.freeze(withClocks: withClocks)
        if withClocks { link.clock.stop() }
    }

    func thaw() {
        guard link.process.state == .frozen else { return }
        thawedAt = world.now
        link.clock.resume()
        link.process.thaw()
    }

    private func step() {
        switch supervisor.next(at: link.time) {
        case .read:
            link.readState { [self] in
                guard let stored = $0?.stored else { return fail() }
                if let event = supervisor.didRead(stored, at: link.time) {
                    world.note("TRIGGER \(name): \(event)")
                    events.append(event)
                }
                step()
            }
        case .write(let state, let version):
            link.write(state, over: version) { [self] in
                guard let written = $0 else { return fail() }
                supervisor.didWrite(version: written, at: link.time)
                step()
            }
        case .startLanes(let position):
            startLanes(at: position)
            step()
        case .wait(let milliseconds):
            link.process.after(Int(min(milliseconds, Self.checkMilliseconds)) * 1_000, isTimer: true, step)
        case .end(let error, _):
            failure = error
            world.after(0, kill)
        }
    }

    private func fail() {
        supervisor.didFail(at: link.time)
        step()
    }

    private func startLanes(at position: String) {
        world.note("TRIGGER \(name) runs from \(position)")
        terms += 1
        let positions: [UInt64] = position.split(separator: ",").compactMap { UInt64($0) }
        supervisor.didStartLanes(label: TriggerLink.label, positions: positions)
        for (shard, next) in positions.enumerated() {
            link.process.enqueue(SimulatedLane(shard, from: next, of: self).step)
        }
    }
}
