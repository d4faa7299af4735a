internal import HTTPClient

/// Asks other members for their reports, a limited number at a time.
final class MemberRelay {
    let cluster: ClusterNode
    let transport: HTTPPeerTransport
    private var runningViews: Int = 0

    init(_ cluster: ClusterNode, _ via: HTTPPeerTransport) { (self.cluster, transport) = (cluster, via) }

    /// Answers with a report about another member, such as its metrics, which this node requests from that member. The
    /// client's token is sent on, and the other member checks it.
    func relay(_ exchange: Exchange, to segment: Range<Int>, _ view: MemberView) throws(Failure) {
        let name = try exchange.decode(segment, "node id", .invalidParameter)
        let member = try member(named: String(repairing: name.span))
        guard let address = member.address else { throw .memberUnavailable(member.nodeID, "its address is unknown") }
        guard runningViews < TransportLimits.views else { throw .tooBusy }
        runningViews += 1
        transport.get(
            view.target(for: exchange.head), from: address, authorization: exchange.head.authorizationLine
        ) { [self] result in
            runningViews -= 1
            if exchange.isOpen { answer(exchange, view, of: member.nodeID, result) }
        }
    }

    private func member(named name: String) throws(Failure) -> MemberStatus {
        let members = cluster.members
        guard let member = members.first(where: { $0.nodeID.description == name }) else {
            throw .noSuchMember(name, others: members.map(\.nodeID))
        }
        return member
    }

    private func answer(
        _ exchange: Exchange, _ view: MemberView, of nodeID: NodeID, _ result: Result<ClientResponse, PeerFailure>
    ) {
        switch result {
        case .success(let response) where response.status == 200:
            exchange.answer(.ok, response.body, contentType: view.contentType)
        case .success(let response):
            let sentence = PeerFailure.sentence(in: response.body) ?? "it answered with status \(response.status)"
            let isInvalid = response.status == 400
            exchange.fail(isInvalid ? .parameterRejected(sentence) : .memberUnavailable(nodeID, sentence))
        case .failure(let error): exchange.fail(.memberUnavailable(nodeID, error.description))
        }
    }
}

extension MemberView {
    /// The path and the query with which this node requests a report, such as the metrics, from another member.
    fileprivate func target(for head: RequestHead) -> String {
        let query = head.query.map { "?" + String(decoding: head.bytes[$0], as: UTF8.self) }
        return (route.template ?? "") + (query ?? "")
    }
}

extension RequestHead {
    fileprivate var authorizationLine: String? {
        guard case .single(let range) = values(of: .authorization) else { return nil }
        return "Authorization: " + String(decoding: bytes[range], as: UTF8.self)
    }
}
