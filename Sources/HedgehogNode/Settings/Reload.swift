internal import Authentication
internal import Cluster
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
    /// The states of the other members.
    let peers: [MemberState]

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
        return tls.problem(for: started.nodeID, hasPeers: !peers.isEmpty) ?? authorityRefusal(from: old, to: tls)
    }

    /// Peers that answer work with the old certificate and authorities, so the new ones must fit those.
    private func authorityRefusal(from old: TLSSettings, to tls: TLSSettings) -> String? {
        let name = started.nodeID.description
        guard peers.contains(.alive), started.tls?.messageCertificates != nil,
            let reason = old.credentials.refusal(of: tls.credentials, as: name)
                ?? tls.credentials.refusal(of: old.credentials, as: name)
        else { return nil }
        return "the certificate and its authority change at once, which other nodes refuse (\(reason)); add the new "
            + "authority to --tls-peer-ca-file of all nodes, then replace the certificates, then remove the old one"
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
