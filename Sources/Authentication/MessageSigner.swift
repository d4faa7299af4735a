/// Signs the messages that a process sends to nodes, and checks their answers. Must be used by one thread at a time.
package final class MessageSigner {
    /// A signed request. Its sender keeps it until the answer arrives, whose signature is computed from the request's
    /// number and path, too.
    package struct Signed {
        package let headerLine: String
        fileprivate let number: MessageNumber
        fileprivate let path: [UInt8]
    }

    private struct Session {
        let id: UInt64
        /// The receiver's challenge: a random number that it draws when it starts, and that signatures must include, so
        /// that older messages cannot be replayed. It is 0 until an answer of the receiver has supplied it.
        var challenge: UInt64 = 0
        var sequence: UInt64 = 0
    }

    /// The sender remembers for at most this many addresses how many messages it has sent there. At this limit it
    /// forgets all of them, and numbers the messages to each address from 1 again, in a session with a new random
    /// number.
    private static let maximumSessions = 1_024

    private let authenticator: MessageAuthenticator
    private var sessions: [String: Session] = [:]

    package init(_ secret: ClusterSecret) { authenticator = MessageAuthenticator(secret) }

    package func sign(_ body: [UInt8], path: String, to address: String) -> Signed {
        if sessions.count >= Self.maximumSessions { sessions.removeAll() }
        var session = sessions[address] ?? Session(id: .random(in: 1 ... .max))
        session.sequence += 1
        sessions[address] = session
        let path = Array(path.utf8)
        let number = MessageNumber(challenge: session.challenge, session: session.id, sequence: session.sequence)
        let code = authenticator.code(.request, number, path: path[...], body: body)
        let text = MessageSignature(number: number, code: code).text
        return Signed(headerLine: "\(SignatureField.signature): \(text)", number: number, path: path)
    }

    /// Notes the challenge from an answer with status 401: the random number that the receiver requires in signatures,
    /// to prevent replays. Returns true if the message was signed for another challenge, so that it should be signed
    /// and sent again.
    package func learn(challenge text: String?, from address: String, answering signed: Signed) -> Bool {
        guard let text, text.utf8.count == 16, let challenge = UInt64(text, radix: 16),
            challenge != signed.number.challenge
        else { return false }
        sessions[address]?.challenge = challenge
        return sessions[address] != nil
    }

    /// Whether the answer to a message comes from a process that knows the cluster secret. `signature` is the value of
    /// its field X-Cluster-Signature.
    package func isValid(_ signature: String?, of body: [UInt8], answering signed: Signed) -> Bool {
        guard let signature, let code = Digest(hex: Array(signature.utf8)[...]) else { return false }
        return code == authenticator.code(.answer, signed.number, path: signed.path[...], body: body)
    }
}

/// The names of the header fields with which nodes authenticate their messages.
package enum SignatureField {
    package static let signature = "X-Cluster-Signature"
    package static let challenge = "X-Cluster-Challenge"
}
