import Foundation
import Testing

@testable import hedgehogctl

@Suite struct ImportTests {
    @Test("A line becomes the operation that saves its item, with the bytes of its key and item", arguments: [
        (#"{"key":"a","item":{"n": 1e2}}"#, #"{"op":"put","key":"a","item":{"n": 1e2}}"#),
        (#"{"item":{},"version":"1","key":"\u0061"}"#, #"{"op":"put","key":"\u0061","item":{}}"#),
        (#"{"key":1,"item":{}}"#, nil), (#"{"key":"a","item":[1]}"#, nil), (#"{"key":"a"}"#, nil), ("junk", nil),
        (#"{"key":"a","item":{}"#, #"{"op":"put","key":"a","item":{}}"#), (#"{"key":"a","item":{"#, nil),
    ] as [(String, String?)])
    func operations(line: String, operation: String?) {
        let made = Import.row(1, Array(line.utf8)[...])?.operation
        #expect(made.map { String(decoding: $0, as: UTF8.self) } == operation)
    }

    @Test("The progress shows items, their rate, and the time left if the size of the input is known", arguments: [
        (90, nil, "90 items, 9 per second"), (90, 0, "90 items, 9 per second"),
        (1000, 0.25, "[#####...............] 25 %  1000 items, 100 per second, 0 min 30 s left"),
        (5, 1.5, "[####################] 100 %  5 items, 0 per second, 0 min 0 s left"),
    ] as [(Int, Double?, String)])
    func progress(count: Int, share: Double?, text: String) {
        #expect(TransferProgress.text(count, "items", share: share, afterSeconds: 10) == text)
    }

    @Test("Lines are read whole, whatever their length and end", arguments: [
        ["a", "", "b"], [String(repeating: "x", count: 300_000), "y", String(repeating: "z", count: 262_143)], [],
    ])
    func lines(expected: [String]) throws {
        for ending in ["", "\n"] where !(expected.isEmpty && ending == "\n") {
            let path = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString).path
            defer { try? FileManager.default.removeItem(atPath: path) }
            try (expected.joined(separator: "\n") + ending).write(toFile: path, atomically: false, encoding: .utf8)
            let reader = try LineReader(path: path)
            var read: [String] = []
            while let line = try reader.next() { read.append(String(decoding: line, as: UTF8.self)) }
            #expect(read == expected && reader.share ?? 1 == 1)
        }
    }
}
