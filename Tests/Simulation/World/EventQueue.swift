/// The future events of a simulation, as a binary heap. Events are ordered by time; events of the same time keep the
/// order in which they were added, so that a run is deterministic.
struct EventQueue {
    private struct Event {
        let time: UInt64
        let number: UInt64
        /// The index of the event's closure in `actions`. The heap holds no closures itself, because moving them would
        /// change reference counts, which is slow.
        let slot: Int

        func precedes(_ other: Event) -> Bool { time != other.time ? time < other.time : number < other.number }
    }

    private struct Action {
        let run: () -> Void
    }

    private var heap: [Event] = []
    private var actions: [Action?] = []
    private var freeSlots: [Int] = []
    private(set) var added: UInt64 = 0

    var nextTime: UInt64? { heap.first?.time }

    mutating func add(at time: UInt64, _ action: @escaping () -> Void) {
        let slot = freeSlots.popLast() ?? actions.count
        if slot == actions.count { actions.append(nil) }
        actions[slot] = Action(run: action)
        heap.append(Event(time: time, number: added, slot: slot))
        added += 1
        var child = heap.count - 1
        while child > 0, heap[child].precedes(heap[(child - 1) / 2]) {
            heap.swapAt(child, (child - 1) / 2)
            child = (child - 1) / 2
        }
    }

    mutating func popFirst() -> (time: UInt64, action: () -> Void)? {
        guard let first = heap.first, let action = actions[first.slot].take() else { return nil }
        freeSlots.append(first.slot)
        let last = heap.removeLast()
        if !heap.isEmpty { replaceFirst(by: last) }
        return (first.time, action.run)
    }

    private mutating func replaceFirst(by event: Event) {
        var parent = 0
        while 2 * parent + 1 < heap.count {
            var child = 2 * parent + 1
            if child + 1 < heap.count, heap[child + 1].precedes(heap[child]) { child += 1 }
            guard heap[child].precedes(event) else { break }
            heap[parent] = heap[child]
            parent = child
        }
        heap[parent] = event
    }
}
