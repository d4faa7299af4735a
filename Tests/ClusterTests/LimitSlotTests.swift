import Model
import Testing

struct LimitSlotTests {
    private func set(_ value: UInt8, in catalog: inout Catalog, by member: Int, at time: UInt64 = 5) throws
        -> TableState
    {
        let slot = try #require(catalog.freeLimitSlot(for: MemberIndex(member), among: 9, claimed: []))
        let state = catalog.setting(limit: [value], in: slot, by: MemberIndex(member), nowMilliseconds: time)
        catalog.merge(state)
        return state
    }

    @Test func membersThatAreCutOffFromEachOtherLoseNoLimit() throws {
        var merged = Catalog()
        for member in 0..<9 {
            var own = Catalog()
            for _ in 0..<7 { merged.merge(try set(UInt8(member), in: &own, by: member)) }
        }
        #expect(Set(merged.limitSlots.map(\.id)).count == 63)
        _ = try set(9, in: &merged, by: 0)
        #expect(merged.freeLimitSlot(for: MemberIndex(0), among: 9, claimed: []) == nil)
    }

    @Test func aLateRemovalSparesTheNextLimitOfItsSlotAlsoAfterALeapBack() throws {
        var catalog = Catalog()
        let first = try set(1, in: &catalog, by: 0, at: 9_000)
        let removal = catalog.limitSlots[0].removal
        catalog.merge(removal)
        catalog.merge(first)
        #expect(catalog.limitSlots.isEmpty)
        _ = try set(2, in: &catalog, by: 0, at: 1_000)
        catalog.merge(removal)
        #expect(catalog.limitSlots.map(\.value) == [[2]])
    }
}
