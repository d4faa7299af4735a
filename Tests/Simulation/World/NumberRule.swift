internal import Cluster
internal import Transactions

/// An action of a transaction on an item whose value is a number. An absent item is 0.
final class NumberRule: TransactionRule {
    private let result: (Int) -> Int?
    var holds: (Int) -> Bool = { _ in true }
    /// Delays the decision on each version of the item until it calls its argument.
    var gate: ((@escaping () -> Void) -> Void)?
    private var passed: Version??

    /// `result` returns the new number; nil to write nothing.
    init(_ result: @escaping (Int) -> Int? = { _ in nil }) { self.result = result }

    func decision(on item: StoredItem?) -> ItemChange.Decision {
        guard holds(item.number), let number = result(item.number) else { return .nothing }
        return number == 0 ? .delete : .put(Array("\(number)".utf8))
    }

    func succeeds(on item: StoredItem?) -> Bool { holds(item.number) }
    func bytes(on item: StoredItem?) -> Int { 1 }
    func isReady(for item: StoredItem?) -> Bool { gate == nil || passed == .some(item?.version) }

    func prepare(for item: StoredItem?, completion: @escaping () -> Void) {
        gate? {
            self.passed = .some(item?.version)
            completion()
        }
    }

    func action(on item: CommitRecord.Item) -> TransactionAction {
        TransactionAction(item, self, writingWith: result(0) == nil ? nil : .standard)
    }
}

extension StoredItem? {
    var number: Int { self?.live.flatMap { Int($0.text) } ?? 0 }
}

extension Coordinator {
    /// Reads some tables from one snapshot; nil if that fails.
    func readSnapshot(of names: [TableName], completion: @escaping ([Page.Entry]?) -> Void) {
        takeSnapshot { result in
            guard case .success(let snapshot) = result else { return completion(nil) }
            snapshot.read(snapshot.tables.filter { names.contains($0.name) }[...], after: nil, found: []) {
                snapshot.end()
                completion($0)
            }
        }
    }
}

extension ClusterSnapshot {
    fileprivate func read(
        _ tables: ArraySlice<TableState>, after: ItemKey?, found: [Page.Entry],
        completion: @escaping ([Page.Entry]?) -> Void
    ) {
        guard let table = tables.first else { return completion(found) }
        page(of: table, after: after?.bytes) { [self] result in
            guard case .success(let page) = result else { return completion(nil) }
            let rest = page.next == nil ? tables.dropFirst() : tables
            read(rest, after: page.next, found: found + page.entries, completion: completion)
        }
    }
}
