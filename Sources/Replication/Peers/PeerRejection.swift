/// The refusal of a whole message from another node. The reason is a sentence for the operator of the node that sent
/// the message.
package struct PeerRejection: Error, Equatable, Sendable {
    package let reason: String
    /// Whether the message was rejected because it is malformed, so that no node would accept it.
    package let isMalformed: Bool

    package init(_ reason: String, isMalformed: Bool = false) {
        self.reason = reason
        self.isMalformed = isMalformed
    }
}
