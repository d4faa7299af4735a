internal import Base

// Encodes a batch of requests to another node. The message contains, in this order: a header, the number of tables that
// the requests refer to (2 bytes), the metadata of these tables, the number of requests (2 bytes), and the requests.
extension CallBatch {
    /// This batch of requests, encoded as one message to another node. Requires: the batch is within a message's limits
    /// on the number of requests and on bytes.
    package var encoded: [UInt8] {
        precondition(calls.count <= WireLimits.callsPerBatch, "a batch has more calls than the wire format allows")
        var tables = BatchTables()
        var weight = Envelope.maximumWireBytes + 4
        // Swift's `Span` reads the elements of `calls` without copying them. A loop over the array itself would copy
        // each element.
        let all = calls.span
        for index in all.indices {
            weight += all[index].weightBytes
            if let table = all[index].operation.table { tables.index(of: table) }
        }
        return WireFormat.message(.calls, reserving: weight) { bytes in
            envelope.append(to: &bytes)
            tables.append(to: &bytes)
            bytes.appendBigEndian(UInt16(calls.count))
            let all = calls.span
            for index in all.indices { all[index].append(to: &bytes, tables: &tables) }
        }
    }

    /// Decodes a message with a batch of requests from another node. One malformed request makes the whole message
    /// invalid.
    package init(decoding bytes: [UInt8]) throws(WireError) {
        var reader = try WireFormat.open(bytes, as: .calls)
        let envelope = try Envelope(reading: &reader)
        var tables = try ReadBatchTables(reading: &reader)
        let count = try reader.count(
            UInt16.self, .calls, limit: WireLimits.callsPerBatch, eachBytes: PeerCall.minimumWireBytes)
        var calls: [PeerCall] = []
        calls.reserveCapacity(count)
        for _ in 0..<count { calls.append(try PeerCall(reading: &reader, tables: &tables)) }
        try tables.finish(reader)
        try reader.finish()
        self.init(envelope, calls: calls)
    }
}
