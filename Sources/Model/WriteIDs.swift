/// Generates write ids, which tell apart two versions with the same timestamp. An id consists of 32 random bits, drawn
/// when the process starts, and a 32-bit counter. The random half is drawn again when the counter overflows.
/// Ids are even and below 2^64 - 2: the odd id after each is for the expiry of its item.
package struct WriteIDs<Generator: RandomNumberGenerator> {
    private var random: Generator
    private var high: UInt32
    private var counter: UInt32 = 0

    package init(random: Generator) {
        self.random = random
        high = self.random.next()
    }

    package mutating func next() -> UInt64 {
        let id = UInt64(high) << 32 | UInt64(counter)
        counter += 2
        if counter == .max - 1 { (high, counter) = (random.next(), 0) }
        return id
    }
}

extension WriteIDs: Sendable where Generator: Sendable {}
