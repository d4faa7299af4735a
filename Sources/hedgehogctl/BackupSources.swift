internal import Authentication
internal import HTTPClient
internal import Model

/// The nodes from which a backup reads. A node that fails once is left out from then on.
final class BackupSources {
    /// How often a page is read while that takes as long as tombstones are kept.
    private static let attempts: Int = 3

    private let session: Session
    private let cluster: ClusterStatus
    private let secret: ClusterSecret?
    private let allowsPartial: Bool
    private let progress: TransferProgress
    private(set) var missing: [String] = []

    init(
        _ session: Session, _ cluster: ClusterStatus, secret: ClusterSecret?, allowsPartial: Bool,
        progress: TransferProgress
    ) {
        self.session = session
        self.cluster = cluster
        self.secret = secret
        self.allowsPartial = allowsPartial
        self.progress = progress
    }

    var nodes: [NodeList.Entry] { cluster.nodes.filter { !missing.contains($0.id) } }
    var isPartial: Bool { missing.count >= cluster.writeQuorum }

    /// Returns the newest rows that follow the key `after` on any node; nil if no node has the table. All nodes must
    /// answer within gc-grace. [Otherwise: one node is read, then an item is deleted, and the others are read after its
    /// tombstone was purged.]
    func page(of table: String, after: ItemKey?) throws -> BackupPage? {
        let call = Call.backUp(table, after: after, secret: secret)
        let graceMilliseconds = cluster.gcGraceMs ?? .max
        var elapsed: Duration = .zero
        for _ in 0..<Self.attempts {
            var merged: BackupPage?
            let began = ContinuousClock.now
            for node in nodes {
                if let page = try read(call, at: node) { merged = merged?.merged(with: page) ?? page }
            }
            elapsed = .now - began
            if elapsed < .milliseconds(graceMilliseconds) { return merged }
        }
        throw ControlFailure.backupTooLong(
            seconds: Int(elapsed.components.seconds), gcGraceSeconds: graceMilliseconds / 1_000)
    }

    private func read(_ call: Call, at node: NodeList.Entry) throws -> BackupPage? {
        do {
            return try BackupPage(decoding: session.patientAnswer(to: call, at: session.address(of: node)).body)
        } catch ControlFailure.refused(let refusal) where refusal.code == "table_not_found" {
            return nil
        } catch let error as WireError {
            try leaveOut(node, .invalidAnswer("it is not a page of a backup: \(error)"))
        } catch let failure as ControlFailure where failure.isOfServer {
            try leaveOut(node, failure)
        }
        return nil
    }

    private func leaveOut(_ node: NodeList.Entry, _ failure: ControlFailure) throws(ControlFailure) {
        progress.end()
        Output.complain("\(printable(node.id)) is not in the backup: \(failure)")
        missing.append(node.id)
        guard !nodes.isEmpty else { throw failure }
        guard isPartial, !allowsPartial else { return }
        if case .refused(let refusal) = failure, [401, 403].contains(refusal.status) { throw failure }
        throw .backupIncomplete(missing)
    }
}
