internal import ArgumentParser

struct DoctorCommand: CallingCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "doctor", abstract: "Examine all members, and say what is wrong and what to do.",
        discussion: """
            The verdict is healthy, degraded or critical. The exit code is 0 only for healthy. Notices, such as unsafe \
            settings, leave the verdict alone. With several addresses in --url, it works while one of them answers.
            """)

    @OptionGroup var watching: WatchOptions
    @OptionGroup var server: ServerOptions

    func call() -> Call { .diagnosis }

    func run() throws {
        try watching.run {
            try server.run { session in
                let body = try session.answer(to: call()).body
                let diagnosis = try DiagnosisAnswer(decodingJSON: body)
                try session.show(body, list: "findings") { diagnosis.text.utf8 }
                if !diagnosis.faults.isEmpty { throw ControlFailure.unhealthy(diagnosis.verdict) }
            }
        }
    }
}

struct DiagnosisAnswer: Decodable {
    struct Finding: Decodable {
        let severity: String
        let summary: String
        let impact: String
        let advice: String

        var headline: String { printable("\(severity): \(summary)") + "\n" }

        var text: String { "\n\(headline)  clients: \(printable(impact))\n  to do:   \(printable(advice))\n" }
    }

    let verdict: String
    let findings: [Finding]

    var faults: [Finding] { findings.filter { $0.severity != "notice" } }

    var text: String { printable(verdict) + "\n" + findings.map(\.text).joined() }
}

extension Call {
    static var diagnosis: Call { Call(.get, ["api", "v1", "cluster", "health"]) }
}

extension Session {
    /// The faults of the cluster in one line each, for the end of its status. A member can be alive and still unwell.
    func faultLines() -> String {
        guard let diagnosis = try? DiagnosisAnswer(decodingJSON: answer(to: .diagnosis).body) else {
            return "\nthe health of the members is unknown; `hedgehogctl ready --all` asks each\n"
        }
        guard !diagnosis.faults.isEmpty else { return "" }
        return "\n" + diagnosis.faults.map(\.headline).joined() + "`hedgehogctl doctor` says what to do\n"
    }
}
