/// A set of members, with one bit for each. Every operation keeps several such sets, and an array would need heap
/// memory for each of them. It has room for the 256 members that a record can have (`MembershipLimits.nodes`).
package struct MemberMask {
    private var words = InlineArray<4, UInt64>(repeating: 0)

    package init() {}

    package init(_ members: [MemberIndex]) {
        for member in members { insert(member) }
    }

    package var isEmpty: Bool { words[0] | words[1] | words[2] | words[3] == 0 }

    package var count: Int { words.indices.reduce(0) { $0 + words[$1].nonzeroBitCount } }

    package func contains(_ member: MemberIndex) -> Bool { words[Self.word(of: member)] & Self.bit(of: member) != 0 }

    package mutating func insert(_ member: MemberIndex) { words[Self.word(of: member)] |= Self.bit(of: member) }

    package mutating func remove(_ member: MemberIndex) { words[Self.word(of: member)] &= ~Self.bit(of: member) }

    private static func word(of member: MemberIndex) -> Int { member.rawValue / UInt64.bitWidth }

    private static func bit(of member: MemberIndex) -> UInt64 { 1 &<< UInt64(truncatingIfNeeded: member.rawValue) }
}
