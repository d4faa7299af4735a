internal import DequeModule

/// One running operation on a key or a table, such as a read. Timers call its methods when it takes too long.
package protocol Operation: AnyObject {
    var isFinished: Bool { get }
    func start()
    /// Asks further replicas, because those asked first are slow.
    func hedge()
    /// Stops waiting for the preferred replica, because it is slow. Eventually consistent reads and writes of a key
    /// through this node normally wait for the same replica, so that clients read their own writes.
    func endReaderWait()
    /// Answers that the operation timed out. Later answers of replicas are ignored.
    func expire(afterMilliseconds timeout: UInt64)
    /// Called on a running read or write after a membership change. The operation must either restart with the new
    /// replicas or end, because answers from before the change must not count toward its quorum. [Otherwise: a write
    /// counts the acknowledgement of a former replica, and succeeds although too few of the new replicas hold it.]
    func membersChanged()
}

extension Operation {
    package func hedge() {}
    package func endReaderWait() {}
}

/// A queue of elements that are due after a delay, such as operations with their timeouts. The delay is the same for
/// all, so they become due in the order in which they were added.
struct DelayQueue<Element> {
    let delayMilliseconds: UInt64
    private var waiting: Deque<(due: UInt64, element: Element)> = []

    init(delayMilliseconds: UInt64) {
        self.delayMilliseconds = delayMilliseconds
    }

    var count: Int { waiting.count }
    var elements: [Element] { waiting.map(\.element) }

    mutating func add(_ element: Element, nowMilliseconds: UInt64) {
        waiting.append((nowMilliseconds + delayMilliseconds, element))
    }

    mutating func dropFirst(while isDone: (Element) -> Bool) {
        while let first = waiting.first, isDone(first.element) { waiting.removeFirst() }
    }

    mutating func dropAll(where isDone: (Element) -> Bool) {
        waiting.removeAll { isDone($0.element) }
    }

    mutating func takeDue(nowMilliseconds: UInt64) -> [Element] {
        var due: [Element] = []
        while let first = waiting.first, first.due <= nowMilliseconds {
            waiting.removeFirst()
            due.append(first.element)
        }
        return due
    }
}
