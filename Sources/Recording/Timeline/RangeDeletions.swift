internal import Base

/// Joins the pages of each deletion by prefix. A node records an event for each request, and the requests of one
/// deletion may go to different members, so only the reader of all histories sees the whole.
///
/// The joined event has the `restore_at` of the first page. [Otherwise: its command restores a point at which most of
/// the items were gone already.]
enum RangeDeletions {
    /// Prefixes are compared by their bytes. Without a recorded prefix, the client tells deletions apart.
    private struct Subject: Hashable {
        let prefix: [UInt8]?
        let client: String?

        init(_ event: TimelineEvent) {
            prefix = (event.keys[RecordedEvent.hexadecimalPrefixKey] ?? event.keys["prefix"]).map { Array($0.utf8) }
            client = prefix == nil ? event.client : nil
        }
    }

    /// After one of these events, a deletion in that table is a new one.
    private static let separatingKinds: Set<String> = ["restore", "table_created", "table_deleted"]

    /// Returns the events with one in place of the pages of each deletion. A page may have been joined before.
    static func joined(_ events: [TimelineEvent]) -> [TimelineEvent] {
        var result: [TimelineEvent] = []
        // The position in `result` of the latest deletion, by table.
        var latest: [String?: [Subject: Int]] = [:]
        for event in events.sorted(by: { $0.milliseconds < $1.milliseconds }) {
            if separatingKinds.contains(event.kind) { latest[event.table] = nil }
            guard event.kind == RecordedEvent.rangeDeletedKind else {
                result.append(event)
                continue
            }
            let subject = Subject(event)
            if let index = latest[event.table]?[subject], let whole = joining(event, to: result[index]) {
                result[index] = whole
            } else {
                latest[event.table, default: [:]][subject] = result.count
                result.append(event)
            }
        }
        return result
    }

    /// Returns nil if `page` belongs to another deletion.
    private static func joining(_ page: TimelineEvent, to earlier: TimelineEvent) -> TimelineEvent? {
        guard var sum = DeletionSentence(earlier), let added = DeletionSentence(page) else { return nil }
        let overlaps =
            page.milliseconds < earlier.endMilliseconds
            || page.restoreTime.map { $0 < WrittenTime.timestamp(earlier.endMilliseconds) } == true
        let longestPause = page.beginsAtCursor ? TimelineLimits.dayMilliseconds : TimelineLimits.pagePauseMilliseconds
        let pause = page.milliseconds.subtractingToZero(earlier.endMilliseconds)
        guard overlaps || !sum.isComplete && pause <= longestPause else { return nil }

        sum.count = sum.count.addingSaturated(added.count)
        if page.endMilliseconds >= earlier.endMilliseconds { sum.isComplete = added.isComplete }
        var whole = earlier
        whole.lastMilliseconds = max(earlier.endMilliseconds, page.endMilliseconds)
        whole.nodes = Array(Set(earlier.nodes + page.nodes))
        if let first = earlier.restoreTime, let other = page.restoreTime {
            whole.fields["restore_at"] = min(first, other)
        }
        let otherClient = page.client == earlier.client ? page.fields["continued_by"] : page.client
        if let otherClient { whole.fields["continued_by"] = otherClient }
        if sum.count > 0 {
            whole.fields["outcome"] = "done"
            whole.sentence = sum.text + (whole.fields["continued_by"].map { "; \($0) took part" } ?? "")
        }
        return whole
    }
}

/// The facts of a `range_deleted` event that only its sentence has. That is either
/// `CLIENT deleted [at least] N items of the table T by prefix`, or
/// `CLIENT tried to delete items of the table T by prefix`, and remarks may follow.
private struct DeletionSentence {
    private let subject: String
    private let table: String
    var count: UInt64
    /// Whether the last request has reached the end of the range.
    var isComplete: Bool

    init?(_ event: TimelineEvent) {
        let words = event.sentence.split(atASCII: " ")
        guard let table = event.table,
            let end = words.indices.first(where: { words[$0...].starts(with: ["of", "the", "table", table, "by"]) }),
            let verb = words[..<end].lastIndex(where: { $0 == "deleted" || $0 == "tried" })
        else { return nil }
        let amount = words[verb..<end]
        subject = words[..<verb].joined(separator: " ")
        self.table = table
        count = amount.compactMap { UInt64($0) }.first ?? 0
        isComplete = words[verb] == "deleted" && !amount.contains("least")
    }

    var text: String {
        let amount = (isComplete ? "" : "at least ") + (count == 1 ? "1 item" : "\(count) items")
        return "\(subject) deleted \(amount) of the table \(table) by prefix"
    }
}

extension TimelineEvent {
    fileprivate var restoreTime: String? { fields["restore_at"] }

    var beginsAtCursor: Bool { fields[RecordedEvent.cursorField] != nil }

    /// Whether this is the empty last page of a deletion, without the others.
    var deletesNothing: Bool { beginsAtCursor && DeletionSentence(self).map { $0.count == 0 && $0.isComplete } == true }
}

extension RecordedEvent {
    package static let rangeDeletedKind: String = "range_deleted"
    /// The field of a deletion whose request had a cursor. Nodes up to version 0.4.0 did not record it.
    package static let cursorField: String = "from_cursor"
    /// The key with a prefix that is not UTF-8, because it ends inside a character.
    package static let hexadecimalPrefixKey: String = "prefix_hex"
}
