/// The rule for a key of a backup under which the table already has an item.
package enum RestorePolicy: UInt8, Sendable {
    case keep = 0
    case replace = 1
    /// The item with the higher version stays.
    case replaceOlder = 2

    package func replaces(_ present: StoredItem, with row: StoredItem) -> Bool {
        switch self {
        case .keep: false
        case .replace: present.value != row.value || present.expiry != row.expiry
        case .replaceOlder: present.version < row.version
        }
    }
}

/// The result of restoring one row, which a write quorum holds.
package enum RestoreOutcome: String, CaseIterable, Sendable {
    case storedWithVersion = "same_version"
    case storedWithNewVersion = "new_version"
    /// The table had the same item already.
    case identical
    /// The table has another item under the key, which stays.
    case different
    /// The item has expired since the backup.
    case expired
    /// It is not known that the row is stored.
    case failed
}
