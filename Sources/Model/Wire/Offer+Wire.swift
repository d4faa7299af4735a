// Wire layout of `Offer`, field sizes in bytes: flags (1; bit 0: there is a base), version of the base (16, optional),
// cluster time (8), boot nonce (8), item.
extension Offer {
    var maximumWireBytes: Int { 1 + Version.byteCount + 8 + 8 + row.wireBytes }

    func append(to bytes: inout [UInt8]) {
        bytes.append(base == .zero ? 0 : 1)
        if base != .zero { base.append(to: &bytes) }
        bytes.appendBigEndian(clusterMilliseconds)
        bytes.appendBigEndian(bootNonce)
        row.append(to: &bytes)
    }

    init(reading reader: inout WireReader) throws(WireError) {
        let base = try reader.flags(known: 1) == 0 ? .zero : try reader.version()
        let clusterMilliseconds = try reader.integer(UInt64.self, .number)
        let bootNonce = try reader.integer(UInt64.self, .number)
        let row = try StoredItem(reading: &reader)
        self.init(row, base: base, clusterMilliseconds: clusterMilliseconds, bootNonce: bootNonce)
    }
}

extension Offer.Objection {
    init(reading reader: inout WireReader) throws(WireError) {
        let start = reader.offset
        guard let objection = Self(rawValue: try reader.integer(UInt8.self, .reason)) else {
            throw .invalid(.reason, offset: start)
        }
        self = objection
    }
}
