// A composite key has a partition key, which alone decides its partition, and a sort key. Both are any bytes. Its form:
// FE, the XXH3 hash of the partition key (8), its length (2), the partition key, the sort key. No UTF-8 begins with FE.
extension ItemKey {
    /// The length of the longest key of any form.
    package static let maximumStoredBytes: Int =
        headerBytes + KeySchema.maximumPartitionBytes + KeySchema.maximumSortBytes
    static let compositeTag: UInt8 = 0xFE
    private static let headerBytes: Int = 11

    package init(partitionKey: [UInt8], sortKey: [UInt8]) {
        var bytes = Self.compositePrefix(hash: xxh3(partitionKey))
        bytes.appendBigEndian(UInt16(partitionKey.count))
        self.init(stored: bytes + partitionKey + sortKey)
        precondition(self.bytes.count <= Self.maximumStoredBytes, "a composite key is too long")
    }

    package static func compositePrefix(hash: UInt64) -> [UInt8] {
        var bytes = [compositeTag]
        bytes.appendBigEndian(hash)
        return bytes
    }

    package var isComposite: Bool { bytes.first == Self.compositeTag }

    /// The key as the native API and messages show it: a composite one in hexadecimal.
    package var text: [UInt8] { isComposite ? bytes.hexDigits : bytes }

    /// Nil for a plain key.
    package var sortKey: ArraySlice<UInt8>? { partitionKey.map { bytes[(Self.headerBytes + $0.count)...] } }

    /// Returns nil unless the bytes are a valid key, plain or composite.
    package init?(ofAnyForm bytes: [UInt8]) {
        guard bytes.first == Self.compositeTag else {
            try? self.init(validating: bytes)
            return
        }
        self.init(stored: bytes)
        guard bytes.count <= Self.maximumStoredBytes, let partitionKey, xxh3(partitionKey) == partitionHash else {
            return nil
        }
    }

    /// Nil for a plain key.
    package var partitionKey: [UInt8]? {
        guard bytes.first == Self.compositeTag, let length = bytes.span.bigEndian(at: 9, as: UInt16.self),
            Self.headerBytes + Int(length) <= bytes.count
        else { return nil }
        return Array(bytes[Self.headerBytes..<Self.headerBytes + Int(length)])
    }

    /// Nil for a plain key.
    var partitionHash: UInt64? { bytes.first == Self.compositeTag ? bytes.span.bigEndian(at: 1) : nil }
}
