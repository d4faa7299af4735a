internal import Authentication
internal import Base
internal import Cluster
internal import HTTP
internal import HTTPServer
internal import Observability
internal import Reactor

// The internal routes: messages between nodes, and commands of an operator to one node.
extension API {
    func handleInternal(_ exchange: Exchange, _ context: RequestContext) throws(Failure) {
        switch context.route {
        case .replicate: try receive(exchange, over: .writes)
        case .gossip: try receive(exchange, over: .gossip)
        case .acceptDataLoss: try acceptDataLoss(exchange)
        case .backUp: try backUp(exchange)
        case .restore: try restore(exchange)
        case .restoreRows: try restoreRows(exchange)
        default: try abortBootstrap(exchange)
        }
    }

    private func receive(_ exchange: Exchange, over lane: PeerLane) throws(Failure) {
        guard !node.configuration.excludesPeers else { throw counted(.peersExcluded) }
        let message = try verify(exchange)
        guard !node.isDraining else {
            node.recorder.replication.countRefused(.notReady)
            throw .shuttingDown
        }
        let (metrics, verifier) = (node.recorder.replication, node.verifier)
        let requiresCertificate = node.configuration.tls?.requiresPeerCertificate == true
        let isSender = { (id: NodeID) in !requiresCertificate || exchange.isPeer("\(id)") }
        let answer = { (result: Result<[UInt8], PeerRejection>) in
            guard exchange.isOpen else { return }
            switch result {
            case .success(let answer):
                exchange.answerPeer(answer, message.flatMap { verifier?.headerLine(answering: $0, body: answer) })
            case .failure(let rejection):
                metrics.countRefused(rejection.isMalformed ? .malformed : .mismatch)
                exchange.fail(.rejected(rejection))
            }
        }
        let body = takeBody(exchange)
        node.clusterSpans.withCallerContexts(in: exchange.head) {
            node.member.receive(body, over: lane, isSender: isSender, completion: answer)
        }
    }

    private func abortBootstrap(_ exchange: Exchange) throws(Failure) {
        try requireOperator(exchange)
        try BodyMembers.only([]).check(unread: exchange.body)
        node.member.abortBootstrap { refusal in
            guard exchange.isOpen else { return }
            if let refusal { return exchange.fail(.bootstrapNotAborted(refusal)) }
            exchange.answer(.ok, Array("{\"message\":\"bootstrap aborted\"}\n".utf8))
        }
    }

    private struct AcceptDataLossBody: Decodable {
        let node: String
    }

    private func acceptDataLoss(_ exchange: Exchange) throws(Failure) {
        try requireOperator(exchange)
        let own = node.configuration.nodeID
        let command = try AcceptDataLossBody(
            jsonBody: takeBody(exchange), .only(["node"]),
            required: #""node" that is a string; the one for this node is {"node":"\#(own)"}"#)
        guard NodeID(command.node) == own else {
            let address = node.member.members.first { $0.nodeID == NodeID(command.node) }?.address
            throw .otherNode(command.node, own: own, address: address)
        }
        let (recovery, damagedRows) = (node.member.recovery, node.store.damagedRows.count)
        guard node.member.acceptDataLoss() else { throw .notRecovering(own) }
        let cost = recovery?.cost(to: own)
            ?? "\(own) restores \(damagedRows) damaged rows with what the other replicas hold, even if that is nothing"
        node.recorder.lossAccepted(cost)
        exchange.answer(.ok, JSONWriter.line { $0.member("message", cost) })
    }

    /// Throws unless the request comes from an operator: it must carry an admin token that is not limited to some
    /// tables, or be signed with the cluster secret. A request from the node's machine is exempt only if the node is
    /// configured with neither tokens nor a secret. The address is weak evidence, because a proxy on the node's machine
    /// could forward anybody's requests.
    func requireOperator(_ exchange: Exchange) throws(Failure) {
        if let client = exchange.context.client, client.role == .admin, client.tablePrefix == nil { return }
        let isLocal = (try? SocketAddress(exchange.peer)).map(node.configuration.isOwnMachine) == true
        guard node.verifier != nil || isLocal else { throw counted(.onlyFromLoopback) }
        do throws(Failure) {
            _ = try verify(exchange)
        } catch {
            throw error.challenge.map(Failure.notAnOperator) ?? error
        }
    }

    /// Checks the signature of a message from another node or of a command of an operator. Returns what is needed to
    /// sign the answer; nil if the cluster has no secret. Requests with an Origin header come from a page in a browser
    /// and are always refused, since such a page acts for neither a node nor an operator.
    private func verify(_ exchange: Exchange) throws(Failure) -> MessageVerifier.Verified? {
        let head = exchange.head
        guard head.values(of: .origin) == .absent else { throw counted(.originNotAllowed) }
        guard let verifier = node.verifier else { return nil }
        var signature: ArraySlice<UInt8>?
        if case .single(let range) = head.values(of: .xClusterSignature) { signature = head.bytes[range] }
        do throws(MessageVerifier.Refusal) {
            return try verifier.verify(signature, path: head.bytes[head.path], body: exchange.body)
        } catch {
            switch error {
            case .otherChallenge: throw .unsigned(challenge: verifier.challengeText)
            case .replayed: throw counted(.replayed, as: .replayed)
            case .forged: throw counted(.forged)
            case .unsigned where head.values(of: .xClusterSecret) != .absent: throw counted(.secretInClear)
            case .unsigned: throw counted(.unsigned(challenge: verifier.challengeText))
            }
        }
    }

    private func counted(
        _ failure: Failure, as reason: ReplicationMetrics.RefusalReason = .secret
    ) -> Failure {
        node.recorder.replication.countRefused(reason)
        return failure
    }
}

extension Exchange {
    /// Sends the HTTP response to a message from another node. The response has no request id header, because one
    /// message may carry operations of many client requests. `signature` is the header line which proves that this node
    /// knows the cluster secret; nil if there is no secret.
    fileprivate func answerPeer(_ body: [UInt8], _ signature: String?) {
        var fields: [UInt8] = []
        fields.append("Content-Type: application/octet-stream\r\n")
        if let signature { fields.append(contentsOf: "\(signature)\r\n".utf8) }
        respond(status: .ok, fields: fields, body: body)
    }
}

extension ClusterNode.RecoveryStatus {
    /// A sentence that tells the operator which data may be lost if a node whose disk was lost or rolled back counts
    /// towards read quorums from now on, before it has caught up from the other replicas.
    fileprivate func cost(to nodeID: NodeID) -> String {
        let missing = partitions - wholePartitions
        return "\(nodeID) votes with the data it holds: \(wholePartitions) of its \(partitions) partitions are in "
            + "sync. In the other \(missing), strong reads may miss acknowledged writes until anti-entropy has copied "
            + "them, and writes that no other replica holds are lost"
    }
}
