internal import ArgumentParser
internal import Base

/// The form in which a command prints its result.
enum OutputFormat: String, CaseIterable, ExpressibleByArgument {
    /// The command prints text for people, often in aligned columns.
    case table
    /// The command prints the JSON text with which the node answered, unchanged.
    case json
    /// `hedgehogctl` prints JSON Lines: one JSON object per line. For example, a list of tables has one line per table.
    case jsonl
}

/// Returns a JSON answer as lines with one JSON value each: the elements of its member `list`, or the whole answer if
/// `list` is nil.
func jsonLines(of answer: some Collection<UInt8>, list: String? = nil) -> [UInt8] {
    let answer = Array(answer)[...]
    let elements = list.flatMap { JSONMembers(answer)[$0] }.flatMap(jsonElements(of:))
    var lines: [UInt8] = []
    for element in elements ?? [answer] {
        // Each JSON value must take only one line, so spaces replace the line feeds in it. That changes no string,
        // because valid JSON text has line feeds only between values.
        var line = element.map { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r") ? UInt8(ascii: " ") : $0 }
        while line.last == UInt8(ascii: " ") { line.removeLast() }
        lines += line + [UInt8(ascii: "\n")]
    }
    return lines
}
