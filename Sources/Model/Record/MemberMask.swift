/// A set of members, with one bit for each. Every operation keeps several such sets, and an array would need heap
/// memory for each of them. It has room for the 256 members that a record can have (`MembershipLimits.nodes`).
package struct MemberMask {
    private var low: UInt128 = 0
    private var high: UInt128 = 0

    package init() {}

    package init(_ members: [MemberIndex]) {
        for member in members { insert(member) }
    }

    package var isEmpty: Bool { low | high == 0 }

    package var count: Int { low.nonzeroBitCount + high.nonzeroBitCount }

    package func contains(_ member: MemberIndex) -> Bool {
        (Self.isLow(member) ? low : high) & Self.bit(of: member) != 0
    }

    package mutating func insert(_ member: MemberIndex) {
        if Self.isLow(member) { low |= Self.bit(of: member) } else { high |= Self.bit(of: member) }
    }

    package mutating func remove(_ member: MemberIndex) {
        if Self.isLow(member) { low &= ~Self.bit(of: member) } else { high &= ~Self.bit(of: member) }
    }

    private static func isLow(_ member: MemberIndex) -> Bool {
        precondition((0..<2 * UInt128.bitWidth).contains(member.rawValue), "a member has no bit in the mask")
        return member.rawValue < UInt128.bitWidth
    }

    private static func bit(of member: MemberIndex) -> UInt128 { 1 &<< UInt128(truncatingIfNeeded: member.rawValue) }
}
