import Base
import FuzzHarness
import HTTP

private let maximumHeadBytes = 600
private let maximumBodyBytes = 2_000

private enum Outcome: Equatable {
    case response(ResponseParser.Response, consumedBytes: Int)
    case failure(ResponseParser.Failure)
    case incomplete
}

/// Requires that any bytes from a peer or a proxy have the same outcome however they are split into reads, and that a
/// response keeps its limits. The first bytes of the input choose the splits.
func checkResponse(_ bytes: Span<UInt8>) {
    guard bytes.count >= Chance.seedBytes else { return }
    var chance = Chance(from: bytes)
    let input = bytes.extracting(Chance.seedBytes...)
    let whole = read(input) { .max }
    require(read(input) { 1 } == whole, "single bytes have another outcome")
    require(read(input) { Int.random(in: 1...40, using: &chance) } == whole, "random splits have another outcome")
    guard case .response(let response, let consumedBytes) = whole else { return }
    require(response.head.count <= maximumHeadBytes, "a head exceeds its limit")
    require(response.body.count <= maximumBodyBytes, "a body exceeds its limit")
    require((200...999).contains(response.status), "an interim response counts as the final one")
    require(response.head.count + response.body.count <= consumedBytes, "a response has more bytes than have arrived")
}

/// The connection ends after the input.
private func read(_ input: Span<UInt8>, nextSize: () -> Int) -> Outcome {
    var parser = ResponseParser(maximumHeadBytes: maximumHeadBytes, maximumBodyBytes: maximumBodyBytes)
    var start = 0
    while start < input.count {
        let piece = input.extracting(start..<(start + min(nextSize(), input.count - start)))
        var offset = 0
        do {
            if let response = try parser.advance(piece, from: &offset) {
                return .response(response, consumedBytes: start + offset)
            }
        } catch {
            return .failure(error)
        }
        require(offset == piece.count, "the parser asks for more before it has consumed its input")
        start += offset
    }
    return parser.endInput().map { .response($0, consumedBytes: start) } ?? .incomplete
}
