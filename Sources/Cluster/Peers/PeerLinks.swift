/// The links of one node to its peers: for each peer, the queues and connections through which calls are sent. Also the
/// list of those links that have calls to send at the end of the loop iteration.
final class PeerLinks {
    let roster: MemberRoster
    let transport: any PeerTransport
    /// The maximum size of the calls that wait in one of the send queues (lanes) to a peer, in bytes.
    let laneBytes: Int
    private let clock: any TimeSource
    private let scheduler: OperationScheduler
    private var links: [PeerLink] = []
    private var listed: [PeerLink] = []

    init(roster: MemberRoster, scheduler: OperationScheduler, dependencies: MemberDependencies) {
        self.roster = roster
        self.scheduler = scheduler
        transport = dependencies.transport
        clock = dependencies.clock
        laneBytes = dependencies.settings.writeLimits.laneBytes
        membersChanged()
    }

    /// Adds a link for each member that has joined the cluster.
    func membersChanged() {
        while links.count < roster.record.members.count {
            links.append(PeerLink(self, member: MemberIndex(links.count)))
        }
    }

    subscript(member: MemberIndex) -> PeerLink { links[member] }

    var nowMilliseconds: UInt64 { clock.monotonicMilliseconds }

    /// The total size of the calls that wait to be sent to peers, in bytes.
    var waitingBytes: Int { links.reduce(0) { $0 + $1.waitingBytes } }

    func enqueue(_ work: @escaping () -> Void) { scheduler.enqueue(work) }

    /// Notes that the link to a peer has calls to send. `flush` sends them at the end of the loop iteration.
    func list(_ link: PeerLink) {
        if !listed.contains(where: { $0 === link }) { listed.append(link) }
    }

    func flush() {
        guard !listed.isEmpty else { return }
        let links = listed
        listed.removeAll(keepingCapacity: true)
        for link in links { link.flush() }
    }

    func expireWaiting() {
        for link in links { link.expireWaiting() }
    }
}
