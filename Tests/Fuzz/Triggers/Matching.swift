import Base
import Document
import FuzzHarness
import Triggers

/// The input has a filter, a record and a handler's answer, one in each line. The last is also read as a state.
func checkTrigger(_ bytes: Span<UInt8>) {
    let lines = Array(copying: bytes).split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    let filter = try? EventFilter(lines[0])
    if let filter {
        let shape = RecordShape(viewType: "NEW_IMAGE", key: [], region: "r", streamARN: "a")
        let review = FilterReview([filter], for: shape)
        require(!review.passesNothing || !review.findings.isEmpty, "a filter is refused without a reason")
    }
    guard lines.count >= 3, JSONObject.isValue(lines[1]) else { return }
    let twice: [UInt8] = Array(#"{"$or":["#.utf8) + [lines[0], lines[0]].joined(separator: ",".utf8) + "]}".utf8
    if let filter, let either = try? EventFilter(twice[...]) {
        require(filter.matches(lines[1]) == either.matches(lines[1]), "a pattern differs from $or of itself")
    }
    if JSONObject.isValue(lines[2]), let state = TriggerState(json: lines[2]) {
        require(TriggerState(json: state.json[...]) == state, "a state has changed when it was written")
    }
    guard let record = LambdaRecord(lines[1], region: "r", streamARN: "a") else { return }
    require(JSONObject.isValue(record.json[...]), "a record is no JSON")
    if case .failures(let places) = BatchReport(answer: Array(lines[2]), for: [record]) {
        require(places == [0], "a failure lies outside its batch")
    }
}
