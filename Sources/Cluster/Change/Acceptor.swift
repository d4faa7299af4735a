internal import Base

/// The number of one attempt to decide the next cluster record. Members accept no record under a lower ballot than they
/// have promised, so two attempts never decide two different records. (Lamport, "Paxos Made Simple", 2001.)
package struct Ballot: Comparable, Hashable, Sendable {
    /// The ballot as one number: a counter in the upper 48 bits, which grows with each attempt, and the index of the
    /// member that makes the attempt in the lower 16.
    package let rawValue: UInt64

    package init(rawValue: UInt64) {
        self.rawValue = rawValue
    }

    /// The lowest ballot. Only the member that regularly proposes the next cluster record uses it, so that member needs
    /// no promises from the others before it proposes.
    static let first = Ballot(rawValue: 0)

    /// The member that proposes a cluster record under this ballot. Has no meaning for the lowest ballot, which names
    /// no member.
    var member: MemberIndex { MemberIndex(Int(rawValue & 0xFFFF)) }

    /// Returns a ballot for a new attempt by `member`. It is higher than this ballot.
    func following(by member: MemberIndex) -> Ballot {
        Ballot(rawValue: ((rawValue >> 16) + 1) << 16 | UInt64(member.rawValue))
    }

    package static func < (left: Ballot, right: Ballot) -> Bool { left.rawValue < right.rawValue }
}

/// A cluster record that a member has accepted as the next one, and the ballot under which it was proposed.
package struct Acceptance: Equatable, Sendable {
    package let ballot: Ballot
    package let record: ClusterRecord

    package init(ballot: Ballot, record: ClusterRecord) {
        self.ballot = ballot
        self.record = record
    }
}

/// The durable promises of one member in the decision on the cluster record that follows the present one.
struct Acceptor: Equatable {
    /// The hash of the present cluster record. The promises apply to the record that follows it, and to no later one.
    let predecessor: UInt64
    /// The promised ballot: the member accepts no cluster record that is proposed under a lower one.
    private(set) var promised = Ballot.first
    /// The record that the member has accepted last as the next cluster record; nil if it has accepted none.
    private(set) var accepted: Acceptance?

    init(predecessor: UInt64) {
        self.predecessor = predecessor
    }

    /// Returns the member's promises together with a new one: to accept no cluster record under a lower ballot than
    /// `ballot`. Nil if the member has promised that ballot or a higher one before: even an equal ballot is refused.
    /// [Otherwise: a proposer loses its disk, and uses the same ballot for another record.]
    func promising(_ ballot: Ballot) -> Acceptor? {
        guard ballot > promised else { return nil }
        var next = self
        next.promised = ballot
        return next
    }

    /// Returns the member's promises after it has accepted a record as the next cluster record. Nil if it must not
    /// accept the record, because it has promised a higher ballot or accepted another record under the same one.
    func accepting(_ acceptance: Acceptance) -> Acceptor? {
        guard acceptance.ballot >= promised else { return nil }
        if let accepted, accepted.ballot == acceptance.ballot, accepted != acceptance { return nil }
        var next = self
        next.promised = acceptance.ballot
        next.accepted = acceptance
        return next
    }
}

// The row in which a member stores its promises about the next cluster record: format number (1 byte, now 3), hash of
// the present cluster record (8 bytes), promised ballot (8 bytes), ballot of the accepted record (8 bytes), and the
// accepted record, if there is one. As long as only the lowest ballot was used, the row holds the accepted record
// alone, because earlier program versions write and read it so.
extension Acceptor {
    private static let format: UInt8 = 3

    var encoded: [UInt8] {
        if let accepted, accepted.ballot == .first, promised == .first { return accepted.record.encoded }
        var bytes: [UInt8] = [Self.format]
        for number in [predecessor, promised.rawValue, accepted?.ballot.rawValue ?? 0] { bytes.appendBigEndian(number) }
        return bytes + (accepted?.record.encoded ?? [])
    }

    /// Decodes the row in which a member stores its promises about the next cluster record; nil if this program version
    /// cannot read it.
    init?(decoding bytes: [UInt8]) {
        guard bytes.first == Self.format else {
            guard let record = ClusterRecord(decoding: bytes) else { return nil }
            self.init(predecessor: record.previousHash)
            accepted = Acceptance(ballot: .first, record: record)
            return
        }
        var reader = ByteReader(Array(bytes.dropFirst()))
        guard let predecessor = reader.integer(UInt64.self), let promised = reader.integer(UInt64.self),
            let ballot = reader.integer(UInt64.self)
        else { return nil }
        self.init(predecessor: predecessor)
        self.promised = Ballot(rawValue: promised)
        let rest = Array(bytes.dropFirst(1 + 3 * 8))
        if rest.isEmpty { return }
        guard let record = ClusterRecord(decoding: rest) else { return nil }
        accepted = Acceptance(ballot: Ballot(rawValue: ballot), record: record)
    }
}
