internal import Base
internal import Observability

/// Finds triggers that have stopped, fail, are behind or have given up batches, and those that cannot be read.
struct TriggerRules {
    /// So many attempts take about two seconds.
    private static let blockingFailures: Double = 5
    private static let loss: String = "Changes that it has not read after 24 hours are lost to it."

    let survey: Survey

    /// All members read the same items, so the first one that knows a trigger is enough.
    var findings: [Finding] {
        var known: Set<String> = []
        var findings: [Finding] = []
        for metrics in survey.joined.map(\.metrics) {
            for (labels, lag) in metrics.series(.triggerLag) where known.insert(labels[0]).inserted {
                if let finding = delay(of: labels[0], lag: lag, metrics) { findings.append(finding) }
                if let finding = savedBatches(of: labels[0], metrics) { findings.append(finding) }
            }
        }
        return findings + unknownTriggers(beside: known).map(unknown)
    }

    /// `TABLE/*` counts only if no member has a name for a trigger of that table.
    private func unknownTriggers(beside known: Set<String>) -> [String] {
        let unread = survey.joined.flatMap { $0.metrics.series(.triggerUnknown) }.filter { $1 == 1 }.map { $0.0[0] }
        let names: Set<String> = Set(unread).subtracting(known)
        let named: Set<String> = known.union(names.filter { !$0.hasSuffix("*") })
        return names.sorted().filter { name in
            !name.hasSuffix("*") || !named.contains { $0.hasPrefix(name.dropLast()) }
        }
    }

    private func unknown(_ trigger: String) -> Finding {
        Finding(
            .warning, .triggerUnknown, at: nil, "the state of the trigger \(trigger) is unknown",
            impact: "No member that has reported can read it. A runner that cannot either delivers nothing. "
                + Self.loss,
            advice: "Strong reads fail. Cure the findings on members and their disks first.")
    }

    private func delay(of trigger: String, lag: Double, _ metrics: MetricReadings) -> Finding? {
        if metrics.gauge(.triggerStopped, trigger) == 1 {
            return Finding(
                .warning, .triggerStopped, at: nil, "the trigger \(trigger) has stopped, or cannot store its position",
                impact: Self.loss,
                advice: "Check its runner's log, and `hedgehogctl list-triggers`. If you no longer need it, remove it "
                    + "with `\(command("delete-trigger", for: trigger))`.")
        }
        if let failures = metrics.gauge(.triggerRetries, trigger), failures >= Self.blockingFailures {
            return Finding(
                .warning, .triggerFailing, at: nil,
                "the handler of the trigger \(trigger) has failed \(failures.whole) times in a row",
                impact: "Later changes of that shard wait. " + Self.loss,
                advice: "`hedgehogctl list-triggers` shows the error. Correct the handler, or let it pass the record "
                    + "with --bisect and --max-retries.")
        }
        guard lag >= DiagnosisLimits.stuckSeconds else { return nil }
        return Finding(
            lag >= DiagnosisLimits.endangeredReaderSeconds ? .warning : .notice, .triggerBehind, at: nil,
            "the trigger \(trigger) is \(lag.duration) behind", impact: Self.loss,
            advice: "If it does not catch up, raise its --batch-size, add a --filter, or make the handler faster.")
    }

    /// Only a runner keeps the count up to date.
    private func savedBatches(of trigger: String, _ metrics: MetricReadings) -> Finding? {
        guard metrics.gauge(.triggerStopped, trigger) != 1 else { return nil }
        guard let count = metrics.gauge(.triggerSavedBatches, trigger), count > 0 else { return nil }
        return Finding(
            .notice, .triggerGaveUp, at: nil,
            "the trigger \(trigger) has given up \(count == 1 ? "a batch" : "\(count.whole) batches")",
            impact: "Their records are saved, but not handled.",
            advice: "`\(command("saved-batches", for: trigger))` lists them. Add --resend to the trigger's command.")
    }

    private func command(_ name: String, for trigger: String) -> ShellCommand {
        let table = String(trigger.prefix { $0 != "/" })
        return ShellCommand(code: "hedgehogctl " + name).operands([table])
            .option("--name", String(trigger.dropFirst(table.count + 1)))
    }
}
