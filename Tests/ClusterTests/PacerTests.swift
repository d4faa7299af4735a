import Replication
import Testing

@Suite struct PacerTests {
    @Test("Tasks that work at the same time share the pace of one, and a long pause of one does not stop another")
    func sharing() {
        let pacer = Pacer { true }
        #expect(pacer.pause(.hints(1), milliseconds: 30, from: 1_000) == 1_030)
        #expect(pacer.pause(.hints(1), milliseconds: 30, from: 1_030) == 1_060)
        #expect(pacer.pause(.antiEntropy, milliseconds: 5_000, from: 1_040) == 11_040)
        #expect(pacer.pause(.hints(1), milliseconds: 30, from: 1_060) == 1_120)
        #expect(pacer.pause(.hints(2), milliseconds: 30, from: 1_070) == 1_160)
        #expect(pacer.pause(.hints(2), milliseconds: 30, from: 12_000) == 12_030)
    }
}
