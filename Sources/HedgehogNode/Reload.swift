internal import HTTPClient
internal import Settings
internal import TLS

/// Compares the settings that a running node has read again with those in force.
struct Reload {
    private static let applied: Set<Setting> = [
        .logLevel, .tracesPerSecond, .authTokenFile, .tlsCertificateFile, .tlsKeyFile, .tlsPeerCAFile, .tlsMode,
        .tlsMinimum,
    ]

    let started: NodeConfiguration
    let current: NodeConfiguration
    let new: NodeConfiguration
    let peers: [MemberStatus]

    /// The reason why the new settings would cut the node off from its clients or peers; nil if they can be applied.
    var refusal: String? {
        if let tokens = new.access.tokens, !tokens.grantsAccess, current.access.tokens?.grantsAccess == true {
            return "no client could use any table: \(tokens.warnings.joined(separator: "; "))"
        }
        guard started.tls != nil, let old = current.tls, let tls = new.tls else { return nil }
        if !peers.isEmpty, started.tls?.messageCertificates != nil, new.givenTexts[.tlsPeerCAFile] == nil {
            return "a member of a cluster needs --tls-peer-ca-file"
        }
        // A node whose certificate is refused already loses nothing by another one.
        guard old.problem(for: started.nodeID, hasPeers: !peers.isEmpty) == nil else { return nil }
        return tls.problem(for: started.nodeID, hasPeers: !peers.isEmpty) ?? lostName(from: old, to: tls)
    }

    private func lostName(from old: TLSSettings, to tls: TLSSettings) -> String? {
        let address = started.advertise?.description ?? started.bind[0].description
        let host = address.prefix(upTo: address.lastIndex(of: ":") ?? address.endIndex).filter { !"[]".contains($0) }
        guard old.credentials.names(host), !tls.credentials.names(host) else { return nil }
        return "the new certificate lacks the name \(host), at which clients reach this node; a restart accepts it"
    }

    /// Connects to each live peer with the new certificates, because only a peer knows whom it trusts. `completion`
    /// receives a refusal if that fails where the old ones work, and otherwise nil.
    func tryPeers(over transport: HTTPPeerTransport, from index: Int = 0, completion: @escaping (String?) -> Void) {
        guard transport.certificates != nil, let trial = new.tls?.messageCertificates,
            trial != transport.certificates,
            let next = peers[index...].firstIndex(where: { $0.state == .alive }), let address = peers[next].address
        else { return completion(nil) }
        let proceed = { tryPeers(over: transport, from: next + 1, completion: completion) }
        transport.get("/livez", from: address, authorization: nil, trial: trial) { result in
            guard case .failure(let failure) = result else { return proceed() }
            transport.get("/livez", from: address, authorization: nil) { control in
                guard case .success = control else { return proceed() }
                completion(
                    "\(peers[next].nodeID) cannot be reached with the new certificates (\(failure)); add a new "
                        + "authority to --tls-peer-ca-file of all nodes, then replace the certificates, then remove "
                        + "the old authority")
            }
        }
    }

    /// The changed settings that a running node cannot apply.
    var postponed: [Setting] {
        Setting.allCases.filter { setting in
            switch setting {
            case .authTokenFile: (started.access.tokens == nil) != (new.access.tokens == nil)
            case .tlsCertificateFile: (started.tls == nil) != (new.tls == nil)
            case .tlsMode: (started.tls?.messageCertificates == nil) != (new.tls?.messageCertificates == nil)
            case .clusterSecretFile: started.cluster.secret != new.cluster.secret
            default: !Self.applied.contains(setting) && started.givenTexts[setting] != new.givenTexts[setting]
            }
        }
    }
}
