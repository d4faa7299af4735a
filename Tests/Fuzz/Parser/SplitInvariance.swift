import Base
import FuzzHarness
import HTTP

private let bodyLimits = [0, 1, 16, 1000, 1 << 20]
private let cutCount = 3

/// Requires that the HTTP parser returns the same events however its input is cut into pieces, and that the target of
/// an accepted request can be split into path and query without a crash.
func checkParser(_ bytes: Span<UInt8>) {
    guard bytes.count > Chance.seedBytes else { return }
    var chance = Chance(from: bytes)
    var received = Array(copying: bytes.extracting(Chance.seedBytes..<bytes.count))
    var limits: HTTPLimits = .standard
    if Int.random(in: 0..<64, using: &chance) == 0 { lengthenHead(of: &received, &limits, &chance) }
    let request = received.span
    let bodyLimit = bodyLimits[Int.random(in: 0..<bodyLimits.count, using: &chance)]

    var whole = Transcript(bodyLimit: bodyLimit, limits: limits)
    whole.feed(request)
    whole.checkOrder()
    for cut in 0..<cutCount {
        let longestPiece = cut == 0 ? 1 : Int.random(in: 1...max(2, request.count), using: &chance)
        let pieces = fed(request, inPiecesUpTo: longestPiece, bodyLimit: bodyLimit, limits, &chance)
        require(pieces == whole, "the same bytes in pieces gave another transcript")
    }
    splitTargets(whole)
}

/// Takes limits like those of a trigger's Runtime API, and inserts a field that ends near the offset from which the
/// parser drops fields.
private func lengthenHead(of request: inout [UInt8], _ limits: inout HTTPLimits, _ chance: inout Chance) {
    limits.maximumHeadBytes = 100_000
    limits.keepsTrailers = true
    guard let lineEnd = request.firstIndex(of: UInt8(ascii: "\n")) else { return }
    let value = [UInt8](repeating: UInt8(ascii: "x"), count: Int.random(in: 32_600...32_800, using: &chance))
    request.insert(contentsOf: Array("Cause: ".utf8) + value + Array("\r\n".utf8), at: lineEnd + 1)
}

private func fed(
    _ request: Span<UInt8>, inPiecesUpTo longest: Int, bodyLimit: Int, _ limits: HTTPLimits, _ chance: inout Chance
) -> Transcript {
    var transcript = Transcript(bodyLimit: bodyLimit, limits: limits)
    var start = 0
    while start < request.count {
        let end = min(request.count, start + Int.random(in: 1...longest, using: &chance))
        transcript.feed(request.extracting(start..<end))
        start = end
    }
    return transcript
}

private func splitTargets(_ transcript: Transcript) {
    for case .head(_, let target, _, _, _) in transcript.entries {
        let end = target.firstIndex(of: UInt8(ascii: "?")) ?? target.count
        for segment in target[..<end].split(separator: UInt8(ascii: "/")) { _ = try? percentDecode(segment.span) }
        if end < target.count { _ = try? Query((end + 1)..<target.count, in: target) }
    }
}
