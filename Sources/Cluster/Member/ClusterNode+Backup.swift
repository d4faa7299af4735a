// Backup and restore. Each needs a bootstrapped cluster.
extension ClusterNode {
    /// Reads a page of rows for a backup, tombstones included, from this node's own store only. `completion` receives
    /// the page, or the reason why this node cannot read it, and may be called before this method returns.
    package func readOwnRows(_ request: PageRequest, completion: @escaping (PeerAnswer) -> Void) {
        guard let active, let own = active.roster.selfIndex else { return completion(.recovering) }
        let call = PeerCall(.page(request), remainingMilliseconds: .max, trace: .none)
        active.replica.answer(call, of: own) { answer in
            guard case .page(let page) = answer else { return completion(answer) }
            completion(.page(active.roster.valid(page, of: own)))
        }
    }

    /// Stores rows of a backup, with their versions where that is safe. Only the first row has spans in `trace`: those
    /// of all rows would be too many.
    package func restore(
        _ rows: [Page.Entry], table: TableState, _ policy: RestorePolicy, trace: RequestTrace,
        completion: @escaping (RestoreReport) -> Void
    ) {
        let start: PageRestore.Start = { [coordinator] index, ended in
            let trace = index == 0 ? trace : trace.unrecorded
            RowRestore(rows[index], in: table, policy, coordinator, trace: trace, completion: ended).start()
        }
        coordinator.services.scheduler.enqueue(
            PageRestore(rows: rows.count, start: start, completion: completion).proceed)
    }
}
