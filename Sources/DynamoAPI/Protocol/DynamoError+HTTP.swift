extension DynamoError {
    static let notFound: DynamoError = DynamoError(.resourceNotFound, "Requested resource not found")
    static let protected: DynamoError = .invalid(
        "Resource cannot be deleted as it is currently protected against deletion. Disable deletion protection first.")

    static func notFound(_ name: TableName) -> DynamoError {
        DynamoError(.resourceNotFound, "Requested resource not found: Table: \(name) not found")
    }

    static func notServed(_ feature: String, as kind: Kind = .validation) -> DynamoError {
        DynamoError(kind, "HedgehogDB does not support \(feature); see docs/reference/dynamodb.md")
    }

    /// SDKs repeat a request after throttling and after any 5xx. Only 500 means that a write may have taken effect.
    init(_ failure: Failure) {
        let kind: Kind =
            switch failure.code {
            case _ where failure.unavailable?.outcome == .unknown: .unknownOutcome
            case .overloaded, .contended: .throttling
            case .forbidden: .accessDenied
            case .tableExists: .resourceInUse
            case .tooManyIndexes, .tooManyTableNames: .limitExceeded
            default:
                failure.status == .serviceUnavailable || failure.code == .requestTimeout ? .unavailable : .validation
            }
        self.init(kind, failure.message)
    }

    var status: Status {
        switch kind {
        case .unknownOutcome: .internalServerError
        case .unavailable: .serviceUnavailable
        default: .badRequest
        }
    }

    func writeMembers(to json: inout JSONWriter) {
        json.member("__type", "com.amazonaws.dynamodb.v20120810#" + kind.rawValue)
        json.member("message", message)
        if let item { json.member("Item", json: item) }
    }
}

extension JSONWriter {
    mutating func member(_ name: StaticString, json: some Collection<UInt8>) { member(name) { $0.raw { $0 += json } } }

    mutating func object(_ name: StaticString, _ write: (inout JSONWriter) -> Void) {
        member(name) { $0.object(write) }
    }
}
