internal import Base

/// A replica's part in the snapshots from which backups read.
package final class ReplicaSnapshots {
    private let store: any ReplicaStore
    private let tables: DurableCatalog
    private var random: AnyRandom
    /// The catalogs at the moments of the latest snapshots, oldest first.
    private var catalogs: [(token: UInt64, catalog: Catalog)] = []

    package init(_ dependencies: MemberDependencies) {
        store = dependencies.store
        tables = dependencies.tables
        random = dependencies.random
    }

    func answer(_ call: SnapshotCall, _ policy: any ReplicaPolicy, completion: @escaping (PeerAnswer) -> Void) {
        switch call {
        case .probe: completion(policy.votes ? .stored : .recovering)
        case .hold:
            guard policy.votes else { return completion(.recovering) }
            hold(partitions: policy.partitions, completion: completion)
        case .release(let token):
            let hasHeld = store.releaseHold(token) || PlantedFault.endedHoldCounts.isPlanted
            completion(hasHeld && policy.votes ? .stored : .refused("it has not held its commits long enough"))
        case .tables(let token):
            guard let states = catalogs.first(where: { $0.token == token })?.catalog.allStates,
                states.count <= WireLimits.tablesInCatalog,
                states.reduce(0, { $0 + $1.wireBytes }) <= WireLimits.pageBytes
            else { return completion(.refused("it cannot list the tables of its snapshot")) }
            completion(.catalog(states))
        case .page(let token, let request):
            store.page(request, ofSnapshot: token) {
                switch $0 {
                case .success(let page): completion(.page(page))
                case .failure(let error): completion(PeerAnswer(error))
                }
            }
        case .end(let token):
            store.endSnapshot(token)
            catalogs.removeAll { $0.token == token }
            completion(.stored)
        }
    }

    /// The replica draws the token. [Otherwise: a restart or a repeated call passes off a later snapshot.]
    private func hold(partitions: Int, completion: @escaping (PeerAnswer) -> Void) {
        let token = random.next()
        store.hold(forSnapshot: token) { [self] result in
            guard result == .committed else { return completion(PeerAnswer(result)) }
            catalogs = catalogs.suffix(SnapshotLimits.perNode - 1) + [(token, tables.catalog)]
            let marks = (0..<partitions).map { store.mark(of: PartitionID($0)).purged.rawValue }
            completion(.held(token: token, marks: marks))
        }
    }
}
