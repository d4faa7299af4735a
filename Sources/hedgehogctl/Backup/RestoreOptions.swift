internal import ArgumentParser
internal import Control
internal import Model

/// The options of `restore` that say which items go where.
struct RestoreOptions: ParsableArguments {
    @Option(name: .customLong("table"), help: "Only this table; may be repeated.") var tables: [String] = []
    @Option(name: .customLong("as"), help: "Restore the table of --table under this name.") var newName: String?
    @Option(help: .prefix) var prefix: String?
    @Flag(help: "Tables may have items: add those that are absent, and change no other.") var missing: Bool = false
    @Flag(help: "Tables may have items: add those that are absent, and replace those that differ.")
    var overwrite: Bool = false
    @Flag(name: .customLong("continue"), help: "Go on after a failure: add absent items, and replace older ones.")
    var continues: Bool = false

    var allowsItems: Bool { missing || overwrite || continues }
    var policy: RestorePolicy { overwrite ? .replace : continues && !missing ? .replaceOlder : .keep }

    var scope: RestoreScope {
        RestoreScope(tables: tables, newName: newName, prefix: prefix, policyForItems: allowsItems ? policy : nil)
    }

    func validate() throws {
        if missing, overwrite { throw ValidationError("give either --missing or --overwrite") }
        guard let newName else { return }
        guard tables.count == 1 else { throw ValidationError("--as needs exactly one --table") }
        guard TableName(stored: Array(newName.utf8)) != nil else {
            throw ValidationError("--as: a table's name has 1 to \(TableName.maximumBytes) letters, digits and . _ -")
        }
    }
}
