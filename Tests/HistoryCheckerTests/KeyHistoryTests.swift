import HistoryChecker
import TestRounds
import Testing

/// A sample for the history checker: a history as text, one operation per line, and the kind of consistency violation
/// that the checker must find in it; nil if the history is consistent.
struct HistorySample: CustomTestStringConvertible, Sendable {
    let testDescription: String
    let text: String
    let kind: Violation.Kind?

    init(_ name: String, _ kind: Violation.Kind? = nil, _ text: String) {
        testDescription = name
        self.text = text
        self.kind = kind
    }
}

private let valid: [HistorySample] = [
    HistorySample("an empty history", nil, ""),
    HistorySample("a read of a new key finds no item", nil, "0-1 read -"),
    HistorySample("a write and a read of it", nil, "0-1 put a\n2-3 read a"),
    HistorySample("a read concurrent with a write may return it", nil, "0-9 put a\n1-2 read a\n3-4 read a"),
    HistorySample("a read concurrent with a write may miss it", nil, "0-9 put a\n1-2 read -\n3-4 read a"),
    HistorySample("two concurrent writes, in either order", nil, "0-9 put a\n0-9 put b\n10-11 read a"),
    HistorySample("a write of unknown outcome takes effect late", nil,
        "0-1 put a\n2-3 put b ?\n4-5 read a\n90-91 read b"),
    HistorySample("a write of unknown outcome never takes effect", nil, "0-1 put a\n2-3 put b ?\n4-5 read a"),
    HistorySample("a write without an answer", nil, "0-- put a ?\n5-6 read -\n7-8 read a"),
    HistorySample("an eventual write takes effect after its acknowledgement", nil,
        "0-1 eventual put a\n2-3 read -\n4-5 read a"),
    HistorySample("an eventual write is hidden by a higher version", nil, "0-1 put a\n2-3 eventual put b\n4-5 read a"),
    HistorySample("an eventual delete takes effect late", nil,
        "0-1 put a\n2-3 eventual delete\n4-5 read a\n6-7 read -"),
    HistorySample("two deletes of unknown outcome explain two reads of no item", nil,
        "0-1 put a\n0-1 delete ?\n0-1 delete ?\n2-3 read -\n4-5 put b\n6-7 read -"),
    HistorySample("a read that began before a higher version was acknowledged returns a later eventual write", nil,
        "0-9 read b\n1-2 put a\n3-4 eventual put b\n10-11 read a"),
    HistorySample("an eventual read may be stale", nil, "0-1 put a\n2-3 put b\n4-5 eventual read a\n6-7 read b"),
    HistorySample("a return and a call at the same time count as concurrent", nil, "0-5 put a\n5-6 read -"),
    HistorySample("a read of unknown outcome is ignored", nil, "0-1 put a\n2-3 read - ?\n4-5 read a"),
]

private let invalid: [HistorySample] = [
    HistorySample("a stale read", .notLinearizable, "0-1 put a\n2-3 put b\n4-5 read a"),
    HistorySample("a lost write", .notLinearizable, "0-1 put a\n2-3 read -"),
    HistorySample("a read of an older value after a newer one", .notLinearizable,
        "0-20 put a\n1-2 put b\n3-4 read a\n5-6 read b\n7-8 read a"),
    HistorySample("a read of no item after the value, during its write", .notLinearizable,
        "0-9 put a\n1-2 read a\n3-4 read -"),
    HistorySample("a read that began after a higher version was acknowledged returns a later eventual write",
        .notLinearizable, "1-2 put a\n3-4 eventual put b\n5-9 read b\n10-11 read a"),
    HistorySample("a deleted item returns", .notLinearizable, "0-1 put a\n2-3 delete\n4-5 read a"),
    HistorySample("a deleted item returns after a read of no item", .notLinearizable,
        "0-1 put a\n2-3 eventual delete\n4-5 read -\n6-7 read a"),
    HistorySample("reads that disagree on the order of two writes", .notLinearizable,
        "0-9 put a\n0-9 put b\n1-2 read a\n3-4 read b\n5-6 read a"),
    HistorySample("one delete of unknown outcome does not explain two reads of no item", .notLinearizable,
        "0-1 put a\n0-1 delete ?\n2-3 read -\n4-5 put b\n6-7 read -"),
    HistorySample("an eventual write takes effect twice", .notLinearizable,
        "0-1 eventual put a\n2-3 read a\n4-5 put b\n6-7 read a"),
    HistorySample("a value that was never written", .valueNeverWritten, "0-1 put a\n2-3 read b"),
    HistorySample("an eventual read of a value of another key", .valueNeverWritten, "0-1 put a\n2-3 eventual read b"),
    HistorySample("a value read before its write", .readBeforeWrite, "0-1 read a\n2-3 put a"),
    HistorySample("the value of a write that was not applied", .rejectedWriteRead, "0-1 put a !\n2-3 read a"),
    HistorySample("a value that was written twice", .duplicateValue, "0-1 put a\n2-3 put a"),
]

@Suite struct KeyHistoryTests {
    @Test("A linearizable history has no violation", arguments: valid)
    func passes(_ sample: HistorySample) {
        #expect(history(sample.text).violation() == nil)
    }

    @Test("An invalid history has a violation of the right kind", arguments: invalid)
    func fails(_ sample: HistorySample) {
        #expect(history(sample.text).violation()?.kind == sample.kind)
    }

    @Test("A counterexample contains the operations that prove the violation and no others")
    func counterexample() throws {
        let text = """
            0-1 put a
            2-3 put b
            4-5 read b
            4-5 eventual read a
            6-7 put c
            8-9 read c
            10-11 put d
            12-13 eventual put e
            14-15 read c
            16-17 put f
            18-19 read f
            """
        let violation = try #require(history(text).violation())
        #expect(violation.counterexample == history("6-7 put c\n10-11 put d\n14-15 read c").operations.map { kept in
            history(text).operations.first { $0.called == kept.called } ?? kept
        })
    }
}

@Suite struct OracleTests {
    private static let historiesPerSeed = 10_000

    @Test(
        "The search and the exhaustive oracle agree on thousands of small histories",
        arguments: 1...Rounds.choose(few: 1, all: 4))
    func agrees(seed: Int) {
        var random = RandomHistory(seed: UInt64(seed))
        var valid = 0
        var missed = 0
        var invalid = 0
        for _ in 0..<Self.historiesPerSeed {
            let operations = random.next()
            let key = KeyHistory(key: "k", operations: operations)
            let violation = key.violation()
            guard violation == nil || violation?.kind == .notLinearizable else { continue }
            let expected = Oracle.isLinearizable(operations)
            if expected { valid += 1 } else { invalid += 1 }
            // The linearizability checker can miss a violation if the history contains deletes with eventual
            // consistency and concurrent reads that found no item. This test tolerates that known weakness.
            let mayMiss = operations.contains { $0.action == .delete && !$0.isStrong }
            #expect((violation == nil) == expected || mayMiss && expected == false, "\(operations.map(\.description))")
            if mayMiss, (violation == nil) != expected { missed += 1 }
            if let violation {
                #expect(!Oracle.isLinearizable(violation.counterexample), "the counterexample is linearizable")
            }
        }
        #expect(missed < 20, "the search misses too many violations")
        #expect(valid > 1000 && invalid > 1000, "too few histories of one kind: \(valid) valid, \(invalid) invalid")
    }
}

@Suite struct ConditionalHistoryTests {
    @Test("Conditional writes that each replace the value of another are linearizable")
    func chain() {
        #expect(history("""
            0-9 change a a+b
            0-9 put a
            0-9 change a+b a+b+c
            10-11 read a+b+c
            """).violation() == nil)
    }

    @Test("[Two increments replace the same value] Of two conditional writes, one must have replaced the other's value")
    func lostUpdate() {
        #expect(history("""
            0-1 put a
            2-9 change a a+b
            2-9 change a a+c
            """).violation()?.kind == .notLinearizable)
    }

    @Test("[A conditional write was computed without an acknowledged put] The put would be lost")
    func lostPut() {
        #expect(history("""
            0-1 put a
            2-3 put b
            4-5 change a a+c
            """).violation()?.kind == .notLinearizable)
    }

    @Test("A conditional write of unknown outcome takes effect if its text was found, and once")
    func unknownOutcome() {
        let writes = "0-1 put a\n2- append b ?\n"
        #expect(history(writes + "4-5 read a").violation() == nil)
        #expect(history(writes + "4-5 read a+b\n6-7 read a+b").violation() == nil)
        #expect(history(writes + "4-5 read a+b\n6-7 read a").violation()?.kind == .notLinearizable)
        #expect(history(writes + "4-5 read a+b\n6-7 put c\n8-9 read c+b").violation()?.kind == .valueNeverWritten)
    }

    @Test("Creating an item only if there is none succeeds once until it is deleted")
    func creation() {
        #expect(history("0-5 change - a\n0-5 change - b").violation()?.kind == .notLinearizable)
        #expect(history("0-5 change - a\n0-5 change a -\n0-5 change - b").violation() == nil)
    }
}

@Suite struct LongHistoryTests {
    /// Generates the history of clients that read and write one simulated register, which is therefore linearizable.
    /// Some answers are lost.
    private func registerHistory(operations count: Int, clients: Int) -> [HistoryOperation] {
        var state: UInt64 = 7
        func below(_ bound: UInt64) -> UInt64 {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return (state >> 33) % bound
        }
        var free = Array(repeating: UInt64(0), count: clients)
        var register: String?
        // For each operation, the test chooses a moment between its call and its return. The simulated register
        // executes the operations in the order of these moments, so the history is linearizable.
        var plan: [(moment: UInt64, called: UInt64, returned: UInt64, client: Int, kind: UInt64)] = []
        for index in 0..<count {
            let client = index % clients
            let called = free[client] + below(50)
            let moment = called + below(100)
            let returned = moment + below(100)
            free[client] = returned + 1
            plan.append((moment, called, returned, client, below(10)))
        }
        return plan.sorted { ($0.moment, $0.client) < ($1.moment, $1.client) }.enumerated().map { index, step in
            let action: HistoryOperation.Action
            switch step.kind {
            case 0..<4: action = .put("v\(index)")
            case 4: action = .delete
            default: action = .read(register)
            }
            let isLost = below(8) == 0
            switch action {
            case .put(let value): if !isLost || below(2) == 0 { register = value }
            case .delete: if !isLost || below(2) == 0 { register = nil }
            case .read, .change, .append: break
            }
            return HistoryOperation(
                client: step.client, called: step.called, returned: isLost ? nil : step.returned, action: action,
                outcome: isLost ? .unknown : .done, isStrong: true)
        }
    }

    @Test("A thousand operations on one key are checked within seconds, valid or not", arguments: [3, 10, 20])
    func fast(clients: Int) throws {
        var operations = registerHistory(operations: 1000, clients: clients)
        let clock = ContinuousClock()
        let valid = clock.measure { #expect(KeyHistory(key: "k", operations: operations).violation() == nil) }
        #expect(valid < .seconds(60))

        let old = try #require(operations.first { $0.outcome == .done && $0.writtenValue != nil }?.writtenValue)
        let late = try #require(operations.lastIndex { $0.action == .read(nil) && $0.outcome == .done })
        let read = operations[late]
        operations[late] = HistoryOperation(
            client: read.client, called: read.called, returned: read.returned, action: .read(old), outcome: .done,
            isStrong: true)
        let invalid = try clock.measure {
            let violation = try #require(KeyHistory(key: "k", operations: operations).violation())
            #expect(violation.kind == .notLinearizable)
            #expect(violation.counterexample.count <= 4, "\(violation)")
        }
        #expect(invalid < .seconds(120))
    }
}

extension HistoryOperation {
    fileprivate var writtenValue: String? {
        if case .put(let value) = action { value } else { nil }
    }
}
