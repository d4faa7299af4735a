internal import DequeModule

/// An operation that waits for its turn to change an item.
protocol QueuedChange: AnyObject {
    var isFinished: Bool { get }
    /// Begins this operation when it reaches the head of the queue of operations that change the same item. The other
    /// operations in the queue wait until this one has ended.
    func begin()
}

/// Runs this node's read-modify-write operations on the same item one at a time. Without this queue, all would read the
/// same version, and all but one would have to start over. The queue is only an optimization: it does not prevent
/// conflicts with operations on other nodes. It may be used only on the event loop's thread.
final class KeyQueue {
    /// The operations that wait until they may change an item, by item. While an operation changes an item, the item is
    /// listed here, even if no other operation waits.
    private var waiting: [RowPlace: Deque<any QueuedChange>] = [:]

    /// Queues an operation behind those that change the same item, or begins it at once if there are none. Returns
    /// false if the item's queue is full.
    func enter(_ operation: any QueuedChange, at place: RowPlace) -> Bool {
        guard let others = waiting[place] else {
            waiting[place] = []
            operation.begin()
            return true
        }
        guard others.count < CoordinatorLimits.changesWaitingPerKey else { return false }
        waiting[place]?.append(operation)
        return true
    }

    /// Starts the next operation that waits to change the item at `place`. The operation at the head of the item's
    /// queue calls this method when it ends.
    func leave(_ place: RowPlace) {
        while let next = waiting[place]?.popFirst() {
            if !next.isFinished { return next.begin() }
        }
        waiting[place] = nil
    }
}
