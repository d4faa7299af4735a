import Base
import FuzzHarness
import Items

/// Reads the input as a token of the changes feed: as it is, and behind a valid head and checksum.
func checkToken(_ bytes: Span<UInt8>) {
    let input = Array(copying: bytes)
    for text in [input, FeedToken.text(sealing: [1] + repeatElement(0, count: 13) + input)] {
        guard let token = try? FeedToken(parsing: text, feed: 0, partitions: 300) else { continue }
        require(token.cursors.values.allSatisfy { $0.isDoubted.count == 300 }, "a cursor lacks partitions")
    }
}
