internal import Base
internal import Cluster

// The value of a row of `items`: version (16), flags (1, bit 0: tombstone, bit 3: conditional, bit 7: lost), lineage
// (only for a conditional write: the versions from which it was computed), checksum (8), then the value. Numbers in
// brackets are bytes. The checksum is XXH3 of the value. It is stored so that answers to version requests and leaf
// digests need not hash the value again, and to detect damage that RocksDB's own block checksums missed.

enum ItemRecord {
    static let headerBytes = Version.byteCount + 1 + 8
    private static let lineageStart = Version.byteCount + 1
    private static let tombstoneFlag: UInt8 = 1
    private static let conditionalFlag: UInt8 = 8
    private static let lostFlag: UInt8 = 0x80

    /// The record of an item that could not be read when its table file was replaced. The item is unknown, not absent:
    /// decoding this record fails, so that the row counts as damaged until other replicas restore it.
    static let lost =
        [UInt8](repeating: 0, count: Version.byteCount) + [lostFlag] + [UInt8](repeating: 0, count: 8)

    enum Damage: Error, Equatable {
        case lost
        case tooShort(bytes: Int)
        case unknownFlags(UInt8)
        case invalidLineage
        case tombstoneWithValue(bytes: Int)
        case checksum(stored: UInt64, computed: UInt64)
    }

    static func append(_ item: StoredItem, header: EntryHeader, to bytes: inout [UInt8]) {
        bytes.reserveCapacity(bytes.count + headerBytes + item.value.count)
        header.version.append(to: &bytes)
        bytes.append((header.isTombstone ? tombstoneFlag : 0) | (header.isConditional ? conditionalFlag : 0))
        item.lineage?.append(to: &bytes)
        bytes.appendBigEndian(header.checksum)
        bytes.append(contentsOf: item.value)
    }

    /// Encodes the fields of an entry from which its digest is computed: version, tombstone flag and checksum. The
    /// versions from which a conditional write was computed are not among them, because the version alone identifies
    /// the write.
    static func appendHeader(_ header: EntryHeader, to bytes: inout [UInt8]) {
        header.version.append(to: &bytes)
        bytes.append(header.isTombstone ? tombstoneFlag : 0)
        bytes.appendBigEndian(header.checksum)
    }

    /// Decodes the version and the other data of an item record, except its value, which is therefore not checked
    /// against its checksum.
    static func header(_ record: Span<UInt8>) throws(Damage) -> EntryHeader {
        guard record.count >= headerBytes, let version = Version(bytes: record) else {
            throw .tooShort(bytes: record.count)
        }
        let flags = record[Version.byteCount]
        guard flags & ~(tombstoneFlag | conditionalFlag) == 0 else {
            throw flags == lostFlag ? .lost : .unknownFlags(flags)
        }
        let isConditional = flags & conditionalFlag != 0
        let lineageBytes = isConditional ? Lineage.encodedBytes(in: record, at: lineageStart) : 0
        guard let lineageBytes, let checksum = record.bigEndian(at: lineageStart + lineageBytes, as: UInt64.self) else {
            throw .tooShort(bytes: record.count)
        }
        let valueBytes = record.count - headerBytes - lineageBytes
        let isTombstone = flags & tombstoneFlag != 0
        guard !isTombstone || valueBytes == 0 else { throw .tombstoneWithValue(bytes: valueBytes) }
        return EntryHeader(
            version: version, isTombstone: isTombstone, isConditional: isConditional, checksum: checksum,
            valueBytes: valueBytes)
    }

    private static func lineage(_ record: Span<UInt8>, of header: EntryHeader) throws(Damage) -> Lineage? {
        guard header.isConditional else { return nil }
        let end = record.count - header.valueBytes - 8
        let lineage = Lineage(decoding: record.extracting(lineageStart..<end))
        guard let lineage, lineage.steps.last?.version == header.version else { throw .invalidLineage }
        return lineage
    }

    static func item(_ record: Span<UInt8>) throws(Damage) -> StoredItem {
        let header = try header(record)
        let value = record.extracting((record.count - header.valueBytes)..<record.count)
        let computed = xxh3(value)
        guard computed == header.checksum else { throw .checksum(stored: header.checksum, computed: computed) }
        return StoredItem(
            version: header.version, isTombstone: header.isTombstone, value: Array(copying: value),
            lineage: try lineage(record, of: header))
    }
}

extension ItemRecord.Damage: CustomStringConvertible {
    var description: String {
        switch self {
        case .lost: "its contents were lost with a damaged table file"
        case .tooShort(let bytes): "it has \(bytes) bytes, fewer than its header"
        case .unknownFlags(let flags): "its flags are \(flags), which has unknown bits"
        case .invalidLineage: "its list of conditional writes cannot be decoded"
        case .tombstoneWithValue(let bytes): "it is a tombstone with a value of \(bytes) bytes"
        case .checksum(let stored, let computed):
            "its value has the checksum \(computed.hex), but the record says \(stored.hex)"
        }
    }
}
