internal import Cluster

// The error answers to requests about changes of the members.
extension Failure {
    static func changeRefused(_ refusal: ChangeRefusal) -> Failure {
        let code: ErrorCode = refusal.isUnavailable ? .memberUnavailable : .wrongState
        return Failure(refusal.isStale ? .preconditionFailed : code, "the members are not changed: \(refusal.reason)")
    }

    static var noChangeToPace: Failure {
        Failure(.wrongState, "no change of the members is under way; a pause or a copy rate applies to one change only")
    }

    static func badCopyRate(_ given: String) -> Failure {
        let limit = CopyPace.maximumBytesPerSecond >> 30
        return Failure(
            .invalidBody,
            "the copy rate \"\(given)\" was given; \(ByteSize.allowed) up to \(limit)GiB is allowed, or 0 for no limit")
    }
}
