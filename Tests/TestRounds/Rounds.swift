#if canImport(Glibc)
internal import Glibc
#else
internal import Darwin
#endif

/// Chooses how many rounds a long seeded loop makes. `make test` sets FEW_ROUNDS=1, unless it has ALL=1 or a FILTER.
/// The few rounds must still meet every expectation of their test.
package enum Rounds {
    private static let areFew: Bool = getenv("FEW_ROUNDS").map { String(cString: $0) } == "1"

    package static func choose<Value>(few: Value, all: Value) -> Value { areFew ? few : all }
}
