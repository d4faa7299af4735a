internal import DequeModule

/// Decides when the client writes that this node coordinates may begin, so that a write that has begun finds room in
/// the store's queue and in the send queues to its replicas.
///
/// Each replica has a window: a limit for the bytes of writes that it has not answered yet. A write begins when the
/// windows of all its live replicas and this node's commit queue have room, and waits in a queue otherwise. It does not
/// wait for a replica that is behind, if enough others have room: so a slow or frozen replica does not hold up all
/// writes. Bound to the loop.
final class WriteAdmission {
    private let roster: any Roster
    private let scheduler: OperationScheduler
    private let store: any ReplicaStore
    private let clock: any TimeSource
    private let limits: WriteLimits
    /// How long a write may wait for room in the replica windows: the operation timeout minus the replica timeout,
    /// because the replicas need that time to answer. [Otherwise: a write begins just before its timeout, and its
    /// client does not learn whether it was applied.]
    private let waitNanoseconds: UInt64
    private var windows: [ReplicaWindow]
    private var waiting: Deque<WriteRoom> = []
    private(set) var waitingBytes = 0
    private var isGrantEnqueued = false

    init(roster: any Roster, scheduler: OperationScheduler, dependencies: MemberDependencies) {
        self.roster = roster
        self.scheduler = scheduler
        store = dependencies.store
        clock = dependencies.clock
        limits = dependencies.settings.writeLimits
        let settings = dependencies.settings
        let timeout = settings.operationTimeoutMilliseconds
        waitNanoseconds = 1_000_000 * (timeout - min(timeout / 2, settings.replicaTimeoutMilliseconds))
        windows = roster.record.members.map { _ in ReplicaWindow(dependencies.settings.writeLimits) }
    }

    /// Adds a replica window for each member that has joined the cluster.
    func membersChanged() {
        while windows.count < roster.record.members.count { windows.append(ReplicaWindow(limits)) }
    }

    fileprivate func request(_ room: WriteRoom, completion: @escaping (Bool) -> Void) {
        let now = clock.monotonicNanoseconds
        let mayBegin = waiting.isEmpty && !store.isOverloaded && obstacles(to: room, nowNanoseconds: now).isEmpty
        if mayBegin || PlantedFault.roomNotAsked.isPlanted {
            grant(room, nowNanoseconds: now)
            return completion(true)
        }
        // A write waits until its replicas have room, even if that will hardly be in time: if it were refused, its
        // client would send it again at once. [Otherwise: receiving refused writes takes the time that the node needs
        // for those it has accepted.] A write is refused only if too many bytes would wait; an empty queue takes a
        // write of any size.
        guard waiting.isEmpty || waitingBytes + room.bytes <= limits.waitingBytes else { return completion(false) }
        room.wait(since: now, completion)
        waiting.append(room)
        waitingBytes += room.bytes
    }

    /// Begins the waiting writes that now find room, and refuses those that have waited for too long. Must be called
    /// every few milliseconds while operations run.
    func tick() {
        if !waiting.isEmpty { grantWaiting() }
    }

    /// The bytes of client writes that were sent to one replica and not answered yet, and the present limit of that
    /// number, for metrics.
    func window(of member: MemberIndex) -> (occupiedBytes: Int, limitBytes: Int) {
        (windows[member].occupiedBytes, windows[member].limitBytes(nowNanoseconds: clock.monotonicNanoseconds))
    }
}

// Granting room.
extension WriteAdmission {
    private func grant(_ room: WriteRoom, nowNanoseconds now: UInt64) {
        room.occupied = room.replicas.members.filter { roster.liveness(of: $0).takesWrites }
        for member in room.occupied { windows[member].enter(room.bytes, nowNanoseconds: now) }
    }

    private func grantWaiting() {
        let now = clock.monotonicNanoseconds
        let late = waiting.prefix { now.subtractingToZero($0.waitingSince) >= waitNanoseconds }
        waiting.removeFirst(late.count)
        for room in late { waitingBytes -= room.bytes }
        let granted = store.isOverloaded ? [] : takeGranted(nowNanoseconds: now)
        for room in late { room.decide(isGranted: false) }
        for room in granted { room.decide(isGranted: true) }
    }

    /// Takes the writes that may begin now out of the queue, in the order of their requests. While a write waits for
    /// room at a replica, later writes to the same replica wait behind it, so that a large write is not overtaken for
    /// ever. Later writes to other replicas may begin.
    private func takeGranted(nowNanoseconds now: UInt64) -> [WriteRoom] {
        var reserved: Set<MemberIndex> = []
        var granted: [WriteRoom] = []
        var index = 0
        while index < min(waiting.count, WriteLimits.lookahead) {
            let room = waiting[index]
            let obstacles = obstacles(to: room, reserved: reserved, nowNanoseconds: now)
            guard obstacles.isEmpty else {
                reserved.formUnion(obstacles)
                index += 1
                continue
            }
            waiting.remove(at: index)
            waitingBytes -= room.bytes
            grant(room, nowNanoseconds: now)
            granted.append(room)
        }
        return granted
    }

    /// The replicas for which a write has to wait, because it would exceed their windows (limits for the bytes of
    /// unanswered writes); empty if it may begin.
    private func obstacles(
        to room: WriteRoom, reserved: Set<MemberIndex> = [], nowNanoseconds now: UInt64
    ) -> [MemberIndex] {
        let full = room.replicas.members.filter {
            roster.liveness(of: $0).takesWrites
                && (reserved.contains($0) || !windows[$0].hasRoom(for: room.bytes, nowNanoseconds: now))
        }
        guard !full.isEmpty else { return [] }
        let live = room.replicas.members.filter { roster.liveness(of: $0).takesWrites }
        let usualRate = usualRate(of: live, room.replicas.size(of: .write), nowNanoseconds: now)
        let keepingUp = full.filter { !windows[$0].isBehind(usualRate: usualRate, nowNanoseconds: now) }
        guard keepingUp.isEmpty else { return keepingUp }
        return room.replicas.isQuorum(room.quorum) { live.contains($0) && !full.contains($0) } ? [] : full
    }

    /// The usual speed of a key's replicas, in bytes per second: W of them answer writes at least as fast. A replica
    /// that is much slower counts as behind. Nil while the speeds of fewer than W replicas are known.
    private func usualRate(of replicas: [MemberIndex], _ quorum: Int, nowNanoseconds now: UInt64) -> Double? {
        let rates = replicas.compactMap { windows[$0].bytesPerSecond(nowNanoseconds: now) }.sorted(by: >)
        return rates.count < quorum ? nil : rates[quorum - 1]
    }

    fileprivate func leave(_ member: MemberIndex, _ bytes: Int, isAnswered: Bool) {
        windows[member].leave(bytes, isAnswered: isAnswered, nowNanoseconds: clock.monotonicNanoseconds)
        guard !waiting.isEmpty, !isGrantEnqueued else { return }
        isGrantEnqueued = true
        scheduler.enqueue { [self] in
            isGrantEnqueued = false
            grantWaiting()
        }
    }

    fileprivate func withdraw(_ room: WriteRoom) {
        guard let index = waiting.firstIndex(where: { $0 === room }) else { return }
        waiting.remove(at: index)
        waitingBytes -= room.bytes
    }
}

/// The bytes that one client write occupies in the windows of its replicas. This room is requested before anything of
/// the write is sent, and given back replica by replica as they answer.
final class WriteRoom {
    fileprivate let bytes: Int
    fileprivate let replicas: ReplicaSet
    fileprivate let quorum: Quorum
    /// The replicas at which this write counts against the limit for the bytes of unanswered writes.
    fileprivate var occupied: [MemberIndex] = []
    fileprivate private(set) var waitingSince: UInt64 = 0
    /// Called when the write's wait for room in the replica windows ends: with true if the write may begin, with false
    /// if it has waited for too long. Nil while the write does not wait.
    private var completion: ((Bool) -> Void)?
    private let admission: WriteAdmission

    /// Describes how many bytes a write occupies in the replica windows of its replicas. The write does not wait for
    /// replicas whose windows are full, if the others are enough to acknowledge it.
    init(_ bytes: Int, _ replicas: ReplicaSet, quorum: Quorum, _ admission: WriteAdmission) {
        self.bytes = bytes
        self.replicas = replicas
        self.quorum = quorum
        self.admission = admission
    }

    /// Asks for room for the write in the windows of its replicas. Calls `completion` with true when the write may
    /// begin, which may be at once, and with false if it has waited for too long, or if too many bytes wait already.
    func request(completion: @escaping (Bool) -> Void) {
        admission.request(self, completion: completion)
    }

    fileprivate func wait(since now: UInt64, _ completion: @escaping (Bool) -> Void) {
        waitingSince = now
        self.completion = completion
    }

    /// Ends a write's wait for room and tells it whether it may begin. No effect if the write was withdrawn meanwhile.
    fileprivate func decide(isGranted: Bool) {
        let completion = completion.take()
        completion?(isGranted)
    }

    /// Gives back the room of the write in the window of one replica, which has answered the write or failed to. No
    /// effect if the write occupies no room there.
    func leave(_ member: MemberIndex, isAnswered: Bool) {
        guard let index = occupied.firstIndex(of: member) else { return }
        occupied.remove(at: index)
        admission.leave(member, bytes, isAnswered: isAnswered)
    }

    /// Gives back the room of the write in the windows of all replicas except `members`, to which the write is sent. If
    /// the write still waits for room, it is withdrawn from the queue.
    func leaveAll(except members: [MemberIndex] = []) {
        if completion.take() != nil { admission.withdraw(self) }
        for member in occupied where !members.contains(member) { leave(member, isAnswered: false) }
    }
}
