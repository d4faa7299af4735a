/// Reduces the items of a page to what one request needs of them, such as the attributes of those that pass a filter.
///
/// The worker that has read the page of the coordinator's own replica does this, so the event loop need not. Each result
/// stays in the row from which it was computed. So it counts only if a quorum confirms the version of that row, and is
/// dropped with the row otherwise. All other rows reach the request unexamined.
package final class RowExaminer: Sendable {
    private let examine: @Sendable (Page.Entry) -> Page.Entry

    /// `examine` gets a live item, on any thread. It returns the entry either `examined` or as it is.
    package init(_ examine: @escaping @Sendable (Page.Entry) -> Page.Entry) { self.examine = examine }

    fileprivate func applied(to page: Page) -> Page {
        let entries = page.entries.map { $0.item.isTombstone || $0.item.intent != nil ? $0 : examine($0) }
        return Page(entries: entries, next: page.next)
    }
}

extension RowExaminer: Equatable {
    package static func == (left: RowExaminer, right: RowExaminer) -> Bool { left === right }
}

/// What a `RowExaminer` has found in an item.
package struct Examination: Equatable, Sendable {
    /// The size of the value that the examiner has replaced.
    package let storedBytes: Int
    /// The size by which the request's API counts the item.
    package let countedBytes: Int
    /// Whether the item passes the request's filter. Otherwise its entry has no value.
    package let matches: Bool
}

extension Page.Entry {
    /// Returns the entry with `result` in place of its value. Nil says that the item does not pass the filter.
    package func examined(to result: [UInt8]?, countedBytes: Int = 0) -> Page.Entry {
        precondition(examination == nil, "an item was examined twice")
        var entry = Page.Entry(key: key, item: item.listed(with: result ?? []))
        entry.examination = Examination(
            storedBytes: item.value.count, countedBytes: countedBytes, matches: result != nil)
        return entry
    }

    package var storedBytes: Int { examination?.storedBytes ?? item.value.count }
}

extension PageRequest {
    /// Applies the request's examiner to the page that a store has read for it.
    package func examining(_ page: Page) -> Page {
        guard let examiner, !keysOnly else { return page }
        return examiner.applied(to: page)
    }
}
