
/// The rules that decide which calls a replica may answer now. They depend on whether the node is recovering from the
/// loss of its disk, and on what it knows of its peers.
protocol ReplicaPolicy: AnyObject {
    var partitions: Int { get }
    /// Whether the replica may answer reads. False while it recovers a lost disk: it stores writes and does not report
    /// what it holds.
    var votes: Bool { get }
    /// Whether the replica accepts writes. False after a disk loss until it has fetched the table catalogs of other
    /// members: without them, it could take a deleted table for a new one.
    var takesWrites: Bool { get }
    /// Whether the replica promises to refuse older writes (grants a fence) to operations that only write a key's item
    /// again, to decide the outcome of unfinished writes. A replica that votes does. One that recovers a lost disk does
    /// so, too, once all operations have ended that may have counted acknowledgements of that disk.
    var grantsSettlingFences: Bool { get }
    /// Whether this node's table catalog is complete. False until a recovering node has fetched the catalogs of other
    /// members, and after a start until a peer has confirmed that the disk was not rolled back.
    var knowsCatalog: Bool { get }
    /// The partitions of which both this node and another member hold a replica, in ascending order. Anti-entropy
    /// compares the two nodes in these partitions.
    func sharedPartitions(with member: MemberIndex) -> [PartitionID]
    /// Whether this node still has hints to deliver to a member. Anti-entropy with the member waits until they are
    /// delivered.
    func hasPendingHints(for member: MemberIndex) -> Bool
    /// The reason why this replica cannot take part in a purge of tombstones up to `mark` now; nil when it can.
    func objection(toPurging mark: HybridTimestamp) -> String?
}

extension Replica {
    /// Reports the leaf digests of some partitions to a peer whose roots of these partitions differ from those of this
    /// replica. The digests include all writes that this replica has accepted before the call, even those that still
    /// wait in the commit queue.
    ///
    /// [Otherwise: a conditional write waits for this replica's slow disk while the members change, and its coordinator
    /// fails. A new replica copies the partition without that write. It then acknowledges a write with a lower version,
    /// which the previous replicas had promised to refuse. Later this replica stores the conditional write, which
    /// replaces the acknowledged one.]
    func leaves(of partitions: [PartitionID], completion: @escaping (PeerAnswer) -> Void) {
        guard partitions.allSatisfy({ $0.index < policy.partitions }) else {
            return completion(.refused("there are \(policy.partitions) partitions"))
        }
        // This command changes nothing. The store carries out its commands in order of arrival, so all earlier writes
        // are stored, and part of the leaf digests, when this command has ended.
        store.submit(forgetting: []) { [self] result in
            guard result != .refused(.queueFull) else { return completion(.overloaded) }
            completion(.leaves(partitions.map { store.leaves(of: $0, isRecovering: !policy.votes) }))
        }
    }

    /// Reads one page of the rows of a leaf, for anti-entropy with a peer.
    func list(_ request: LeafRequest, completion: @escaping (PeerAnswer) -> Void) {
        guard request.place.partition.index < policy.partitions else {
            return completion(.refused("there are \(policy.partitions) partitions"))
        }
        store.list(request) { result in
            switch result {
            case .success(let list): completion(.rows(list))
            case .failure(let error): completion(PeerAnswer(error))
            }
        }
    }

    /// Compares the digest of a peer with this replica's: the start of an anti-entropy session.
    func compare(_ digest: TreeDigest, with sender: MemberIndex) -> PeerAnswer {
        // No anti-entropy while the table catalogs differ: a table that only one of the replicas knows would make all
        // partitions differ. Heartbeats bring the missing table first.
        guard digest.catalog == catalog.catalog.digest else { return .refused("the table catalogs differ") }
        // No anti-entropy while this node has hints for the peer: they bring most rows that the peer misses, and the
        // session would transfer these rows a second time.
        if policy.hasPendingHints(for: sender) { return .refused("hints are pending for it") }
        let roots = sharedRoots(with: sender)
        return .roots(TreeDigest(ofRoots: roots, catalog: digest.catalog) == digest ? nil : roots)
    }

    /// The roots of the partitions that this node and another member both hold, in ascending order of the partitions.
    /// Anti-entropy compares them with the roots that the other member has.
    func sharedRoots(with member: MemberIndex) -> [UInt64] {
        let roots = store.roots
        return policy.sharedPartitions(with: member).map { store.root(of: $0, roots) }
    }

    /// Durably promises that this replica rejects late writes up to `mark`. The call is refused if this node cannot
    /// take part in a purge up to that mark now.
    func promise(_ mark: HybridTimestamp, of partition: PartitionID, completion: @escaping (PeerAnswer) -> Void) {
        guard partition.index < policy.partitions else { return completion(.refused("there is no such partition")) }
        if let why = policy.objection(toPurging: mark) { return completion(.refused(why)) }
        store.submit(promise: mark, partition: partition) { completion(PeerAnswer($0)) }
    }

    /// Purges the tombstones of a partition up to `mark`. Requires that this replica has promised the mark before;
    /// otherwise it is not certain that all replicas hold these tombstones.
    func purge(_ partition: PartitionID, upTo mark: HybridTimestamp, completion: @escaping (PeerAnswer) -> Void) {
        guard partition.index < policy.partitions else { return completion(.refused("there is no such partition")) }
        guard policy.votes, policy.objection(toPurging: mark) == nil, store.mark(of: partition).promised >= mark else {
            return completion(.refused("this purge mark was not promised here"))
        }
        LocalPurge(store, partition: partition, mark: mark, completion: completion).start()
    }
}
