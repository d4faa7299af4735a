internal import Base
internal import Cluster

/// A cache of the current versions of recently written keys, so that the store can usually tell without a RocksDB
/// lookup whether a write is newer than the stored item. The cache is four-way set-associative; a new key replaces the
/// oldest of its set. Long keys are not cached. A cached version always matches the disk or the batch being committed.
/// Only the commit thread uses the cache.
struct VersionTable {
    typealias Entry = (address: ItemAddress, header: EntryHeader)

    private struct Slot {
        let address: ItemAddress
        var header: EntryHeader
    }

    private static let ways = 4
    private var slots: [Slot?]
    /// The hash of the row key in each slot of this cache of versions. Hashes are compared first, because comparing row
    /// keys takes longer.
    private var hashes: [UInt64]
    /// For each slot of this cache of item versions, the sequence number of the batch of writes that last updated the
    /// slot. A version from the current batch is not on the disk yet, so it cannot simply be discarded to free its
    /// slot.
    private var batches: [UInt64]
    private var nextVictim: [UInt8]
    private let sets: Int
    private var batch: UInt64 = 0

    init(sets: Int = StorageLimits.versionTableSets) {
        precondition(sets > 0, "a version table needs at least one set")
        self.sets = sets
        slots = Array(repeating: nil, count: sets * Self.ways)
        hashes = Array(repeating: 0, count: sets * Self.ways)
        batches = hashes
        nextVictim = Array(repeating: 0, count: sets)
    }

    func header(of address: ItemAddress, hash: UInt64) -> EntryHeader? {
        slot(of: address, hash: hash).flatMap { slots[$0]?.header }
    }

    /// Tells this cache of item versions that a new commit batch begins. All versions cached so far are on the disk by
    /// now, so they can be evicted safely.
    mutating func beginBatch() { batch += 1 }

    /// Caches the version of an item that the current batch writes. Returns a key and version of this batch that the
    /// cache cannot hold, if any: one that was evicted to make room, or the new one if its key is too long. That
    /// version is not on disk yet, so the caller must keep it until the batch is written.
    mutating func store(_ header: EntryHeader, of address: ItemAddress, hash: UInt64) -> Entry? {
        if let slot = slot(of: address, hash: hash) {
            slots[slot]?.header = header
            batches[slot] = batch
            return nil
        }
        guard address.key.bytes.count <= StorageLimits.versionTableKeyBytes else { return (address, header) }
        let set = set(of: hash)
        let way = Int(nextVictim[set])
        nextVictim[set] = UInt8((way + 1) % Self.ways)
        let slot = set * Self.ways + way
        let lost = batches[slot] == batch ? slots[slot].map { ($0.address, $0.header) } : nil
        slots[slot] = Slot(address: address, header: header)
        hashes[slot] = hash
        batches[slot] = batch
        return lost
    }

    mutating func remove(_ address: ItemAddress, hash: UInt64) {
        if let slot = slot(of: address, hash: hash) { slots[slot] = nil }
    }

    mutating func removeAll() {
        self = VersionTable(sets: sets)
    }

    private func set(of hash: UInt64) -> Int { Int(hash % UInt64(sets)) }

    private func slot(of address: ItemAddress, hash: UInt64) -> Int? {
        let first = set(of: hash) * Self.ways
        return (first..<(first + Self.ways)).first { hashes[$0] == hash && slots[$0]?.address == address }
    }
}
