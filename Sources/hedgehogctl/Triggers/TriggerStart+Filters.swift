internal import Control
internal import Document
internal import Triggers

extension TriggerStart {
    func checkFilters(for place: StreamPlace) throws {
        let answer = try table.sources.askStreams("DescribeStream") { $0.member("StreamArn", place.arn) }
        let view: String = JSONMembers(answer["StreamDescription"] ?? []).text("StreamViewType")
        for (image, word) in [("NewImage", "NEW"), ("OldImage", "OLD")] where !view.contains(word) {
            guard trigger.filters.contains(where: { $0.tests(below: ["dynamodb", image]) }) else { continue }
            throw ControlFailure.notCarriedOut("--filter tests \(image), which a stream of the type \(view) lacks")
        }
    }
}
