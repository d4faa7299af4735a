internal import CZlib

/// Unpacks a body in the gzip format piece by piece, with the same little memory however long the body is and whatever
/// it unpacks to. Used by one thread at a time.
///
/// A body may consist of several compressed parts, one after another, as `cat a.gz b.gz` makes them.
final class GzipReader {
    /// The most unpacked bytes that one call returns. A worker thread unpacks so many in less than a millisecond.
    private static let pieceBytes = 256 * 1024
    /// zlib's parameter `windowBits`: 15 stands for the largest window, and 16 more require the gzip format.
    private static let windowBits: Int32 = 15 + 16

    /// The state of zlib. It is allocated separately, because zlib requires that it stays at one address.
    private let stream: UnsafeMutablePointer<z_stream>
    private let maximumRatio: Int
    private var input: [UInt8] = []
    /// The position in `input`, the compressed bytes received last, up to which they have been unpacked.
    private var offset = 0
    /// Whether the last call returned as many unpacked bytes as one call may. zlib may then hold more of them, even if
    /// all of `input` has been read.
    private var wasFull = false
    private var receivedBytes = 0
    private var unpackedBytes = 0
    /// Whether the input so far ends with a complete compressed part. If the body ends elsewhere, it was cut.
    private(set) var isAtEnd = false

    /// A body that unpacks to more than `maximumRatio` times its size is refused. [Otherwise: a few kilobytes that
    /// unpack to gigabytes keep a node busy for minutes.]
    init(maximumRatio: Int = .max) {
        self.maximumRatio = maximumRatio
        stream = .allocate(capacity: 1)
        stream.initialize(to: z_stream())
        let opened = inflateInit2_(stream, Self.windowBits, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
        precondition(opened == Z_OK, "zlib has no memory for a stream, or differs from the version at build time")
    }

    deinit {
        inflateEnd(stream)
        stream.deallocate()
    }

    /// Whether more bytes can be unpacked from the parts of the body that were added so far.
    var hasInput: Bool { offset < input.count || wasFull }

    /// Adds the next part of the body. Requires: the previous part has been unpacked.
    func append(_ bytes: [UInt8]) {
        precondition(!hasInput, "a part of a compressed body was added before the last one was unpacked")
        precondition(bytes.count <= UInt32.max, "zlib counts input bytes in 32 bits")
        (input, offset) = (bytes, 0)
        receivedBytes += bytes.count
    }

    /// Returns the next unpacked bytes, as many as fit into one piece. Throws if the body is damaged, or if it unpacks
    /// to too many times its size.
    func next() throws(Failure) -> [UInt8] {
        var outcome = Z_OK
        let piece = [UInt8](unsafeUninitializedCapacity: Self.pieceBytes) { room, written in
            input.withUnsafeBufferPointer { outcome = unpack($0, into: room, &written) }
        }
        // zlib reports a buffer error when it needs more input. The body is not damaged then: more of it may follow.
        guard [Z_OK, Z_STREAM_END, Z_BUF_ERROR].contains(outcome) else { throw .notGzip }
        wasFull = piece.count == Self.pieceBytes
        unpackedBytes += piece.count
        // A body that unpacks to too many times its size is refused. The piece that was unpacked just now is not
        // counted: otherwise a short text of many equal lines, which does no harm, would be refused.
        if (unpackedBytes - piece.count) / maximumRatio > receivedBytes { throw .unpacksTooFar(ratio: maximumRatio) }
        return piece
    }

    private func unpack(
        _ source: UnsafeBufferPointer<UInt8>, into room: UnsafeMutableBufferPointer<UInt8>, _ written: inout Int
    ) -> Int32 {
        var outcome = Z_OK
        while outcome == Z_OK, written < room.count {
            if isAtEnd {
                guard offset < source.count else { return Z_STREAM_END }
                isAtEnd = false
                inflateReset(stream)
            }
            // zlib declares the pointer to its input as mutable, but only reads through it. So the input need not be
            // copied.
            stream.pointee.next_in = source.baseAddress.map { UnsafeMutablePointer(mutating: $0 + offset) }
            stream.pointee.avail_in = UInt32(source.count - offset)
            stream.pointee.next_out = room.baseAddress.map { $0 + written }
            stream.pointee.avail_out = UInt32(room.count - written)
            outcome = inflate(stream, Z_NO_FLUSH)
            offset = source.count - Int(stream.pointee.avail_in)
            written = room.count - Int(stream.pointee.avail_out)
            if outcome == Z_STREAM_END { (isAtEnd, outcome) = (true, Z_OK) }
        }
        return outcome
    }
}
