/// A DescribeContinuousBackups or UpdateContinuousBackups. The option has no effect.
struct ContinuousBackups: DynamoRequest {
    private static let days: ClosedRange<Int> = 1...35

    private let name: TableName
    private var change: UnsupportedOption.Change?

    init(_ operation: DynamoOperation, _ given: Parameters) throws(DynamoError) {
        name = try given.table()
        guard operation == .updateContinuousBackups else { return }
        change = try given.object("PointInTimeRecoverySpecification") { given throws(DynamoError) in
            let days = try given.number("RecoveryPeriodInDays", in: Self.days) ?? Self.days.upperBound
            let isEnabled = try given.required("PointInTimeRecoveryEnabled", given.flag)
            return UnsupportedOption.Change(option: .recovery, value: isEnabled ? Array("\(days)".utf8) : nil)
        }
        _ = try given.required("PointInTimeRecoverySpecification", is: change)
    }

    var tables: [TableName] { [name] }

    func run(_ call: DynamoCall) {
        let missing = DynamoError(.tableNotFound, "Table not found: \(name)")
        call.latestTable(name, orElse: missing) { table throws(DynamoError) in
            guard let change else { return describe(table, call) }
            call.configure(table, [try change.stored(by: call)]) { describe($0, call) }
        }
    }

    private func describe(_ table: DynamoTable, _ call: DynamoCall) {
        let days = UnsupportedOption.recovery.value(in: table.state.options)
        let status = days == nil ? "DISABLED" : "ENABLED"
        call.answer {
            $0.object("ContinuousBackupsDescription") {
                $0.member("ContinuousBackupsStatus", status)
                $0.object("PointInTimeRecoveryDescription") {
                    $0.member("PointInTimeRecoveryStatus", status)
                    if let days { $0.member("RecoveryPeriodInDays", json: days) }
                }
            }
        }
    }
}
