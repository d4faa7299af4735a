import HistoryChecker
import Testing

@Suite struct SerialHistoryTests {
    private func operation(
        _ called: UInt64, _ returned: UInt64?, reads: [Int: Int] = [:], writes: [Int: Int] = [:]
    ) -> SerialHistory.Operation {
        var operation = SerialHistory.Operation(called: called, writes: writes)
        operation.returned = returned
        operation.reads = reads
        return operation
    }

    private func isSerial(_ operations: SerialHistory.Operation...) -> Bool {
        SerialHistory(operations).violation() == nil
    }

    @Test("A concurrent read sees all or nothing of a transaction, and a later one sees all")
    func atomicity() {
        let write = operation(1, 4, writes: [0: 1, 1: 2])
        #expect(isSerial(write, operation(2, 3, reads: [0: 1, 1: 2])))
        #expect(isSerial(write, operation(2, 3, reads: [0: 0, 1: 0])))
        #expect(!isSerial(write, operation(2, 3, reads: [0: 1, 1: 0])))
        #expect(!isSerial(write, operation(5, 6, reads: [0: 0, 1: 0])))
    }

    @Test("Write skew and a lost update are violations")
    func anomalies() {
        let first = operation(1, 4, reads: [0: 0, 1: 0], writes: [0: 1])
        #expect(!isSerial(first, operation(2, 3, reads: [0: 0, 1: 0], writes: [1: 2])))
        #expect(!isSerial(first, operation(2, 3, reads: [0: 0], writes: [0: 2])))
    }

    @Test("A put with an unknown outcome may take effect late, but is never undone")
    func unknownOutcome() {
        let put = operation(1, nil, writes: [0: 1])
        #expect(isSerial(put, operation(2, 3, reads: [0: 0]), operation(4, 5, reads: [0: 1])))
        #expect(!isSerial(put, operation(2, 3, reads: [0: 1]), operation(4, 5, reads: [0: 0])))
    }
}
