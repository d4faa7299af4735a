internal import Base
internal import Cluster
internal import HTTP
internal import HTTPServer

// The routes that change the members of the running cluster. Any member takes these requests. The answer says that the
// change has begun; the status of the cluster shows when it has ended.
extension API {
    private struct AddNodeBody: Decodable {
        let node: String
        /// The id of the member that the new node replaces; nil if it replaces none.
        let replace: String?
    }

    func addNode(_ exchange: Exchange) throws(Failure) {
        try requireOperator(exchange)
        try requireMembership()
        let body = try AddNodeBody(jsonBody: takeBody(exchange), required: #""node" that is the id of the new node"#)
        let nodeID = try Self.nodeID(body.node, among: nil)
        guard let replaced = body.replace else { return request(.add(nodeID), "\(nodeID) is joining", exchange) }
        let leaving = try Self.nodeID(replaced, among: node.member.record?.nodeIDs ?? [])
        request(.replace(leaving, with: nodeID), "\(nodeID) is joining in place of \(leaving)", exchange)
    }

    func removeNode(_ exchange: Exchange, _ segment: Range<Int>) throws(Failure) {
        try requireOperator(exchange)
        let name = try decode(segment, exchange.head, "node id", .invalidParameter)
        let nodeID = try Self.nodeID(String(repairing: name.span), among: node.member.record?.nodeIDs ?? [])
        request(.remove(nodeID), "\(nodeID) is leaving", exchange)
    }

    func cancelChange(_ exchange: Exchange) throws(Failure) {
        try requireOperator(exchange)
        request(.cancel, "the change is being undone", exchange)
    }

    /// Parses a node id. Throws if the text is no valid node id, or if the node is not one of `members`; nil allows
    /// every node.
    private static func nodeID(_ text: String, among members: [NodeID]?) throws(Failure) -> NodeID {
        if let nodeID = NodeID(text), members?.contains(nodeID) != false { return nodeID }
        throw .noSuchMember(text, others: members ?? [])
    }

    private func request(_ change: MemberChange, _ effect: String, _ exchange: Exchange) {
        node.member.request(change) { refusal in
            guard exchange.isOpen else { return }
            if let refusal { return exchange.fail(.changeRefused(refusal)) }
            let message = "\(effect); GET /api/v1/cluster/status shows the progress under \"change\""
            exchange.answer(.ok, JSONWriter.line { $0.member("message", message) })
        }
    }
}

extension JSONWriter {
    /// Writes the change of the members that is under way as a JSON object: who joins and leaves, how long it has
    /// lasted, how far each member has copied its new partitions, and what the change is waiting for. Writes null if no
    /// change is under way.
    mutating func memberChange(_ status: ChangeStatus?) {
        guard let status else { return null() }
        object {
            $0.array("joining", status.change.joining) { $0.text($1.description) }
            $0.array("leaving", status.change.leaving) { $0.text($1.description) }
            if let failed = status.change.failed { $0.member("failed", failed.description) }
            $0.member("age_seconds", status.ageMilliseconds / 1_000)
            $0.array("copying", status.copies) { $0.progress($1.progress, of: $1.nodeID) }
            $0.member("waiting_for", status.problem ?? "")
        }
    }

    private mutating func progress(_ progress: CopyProgress, of nodeID: NodeID) {
        object {
            $0.member("node", nodeID.description)
            $0.member("partitions", progress.partitions)
            $0.member("copied_partitions", progress.copiedPartitions)
            $0.member("copied_items", progress.items)
            $0.member("copied_bytes", progress.bytes)
            // A member that copies its new partitions can estimate the remaining items, bytes and time only after it
            // has copied the first one.
            if let items = progress.remainingItems { $0.member("items_left", items) }
            if let bytes = progress.remainingBytes { $0.member("bytes_left", bytes) }
            if let milliseconds = progress.remainingMilliseconds { $0.member("seconds_left", milliseconds / 1_000) }
        }
    }
}
