internal import Triggers

/// Reads the state of a trigger twice a second, as a node does for its metrics.
final class TriggerWatcher {
    /// Nil until a read has succeeded.
    private(set) var watch: RunnerWatch?
    private let link: TriggerLink
    private let journal: TriggerJournal

    init(_ world: World, _ nodes: [SimulatedNode], _ journal: TriggerJournal) {
        self.journal = journal
        link = TriggerLink(world, nodes, journal)
        read()
    }

    func stop() { link.process.die() }

    private func read() {
        link.readState { [self] in
            link.process.after(500_000, isTimer: true, read)
            guard let (stored, version) = $0 else { return }
            var current: RunnerWatch = watch ?? RunnerWatch(stored.state, version: version, at: link.time)
            current.update(stored.state, version: version, at: link.time)
            watch = current
            journal.watched(stored, as: current)
        }
    }
}
