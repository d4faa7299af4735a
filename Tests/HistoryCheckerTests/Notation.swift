import HistoryChecker

/// Parses a test history with one operation per line. For example, `1-5 put a` is a put of the value a that starts at
/// time 1 and returns at time 5. A `-` in place of the second time means that no answer came. The other operations are
/// `delete`, `read a`, `read -` (no item found) and `change a b` (a conditional write that replaced a by b). An
/// operation is strongly consistent unless `eventual` precedes its name. A final `?` means that its outcome is unknown,
/// and a final `!` that it was not applied.
func history(_ text: String) -> KeyHistory {
    let lines = text.split(separator: "\n").filter { !$0.allSatisfy { $0 == " " } }
    return KeyHistory(key: "k", operations: lines.enumerated().map { operation(String($1), client: $0) })
}

private func operation(_ line: String, client: Int) -> HistoryOperation {
    var words = line.split(separator: " ").map(String.init)
    let times = words.removeFirst().split(separator: "-", omittingEmptySubsequences: false)
    var outcome = HistoryOperation.Outcome.done
    if words.last == "?" { outcome = .unknown }
    if words.last == "!" { outcome = .notApplied }
    if outcome != .done { words.removeLast() }
    let isEventual = words.first == "eventual"
    if isEventual { words.removeFirst() }
    let value = words.count > 1 && words[1] != "-" ? words[1] : nil
    let action: HistoryOperation.Action =
        switch words[0] {
        case "put": .put(value ?? "")
        case "delete": .delete
        case "change": .change(from: value, to: words[2] == "-" ? nil : words[2])
        case "append": .append(value ?? "")
        default: .read(value)
        }
    return HistoryOperation(
        client: client, called: UInt64(times[0]) ?? 0, returned: UInt64(times[1]), action: action, outcome: outcome,
        isStrong: !isEventual)
}
