import Diagnosis
import Observability
import Testing

struct TriggerRulesTests {
    private func scene(_ family: MetricFamily, _ value: Double, names: [String] = ["orders/mailer"]) -> Scene {
        Scene { scene in
            for name in names {
                scene[1].set(.triggerLag, name, to: 0)
                scene[1].set(family, name, to: value)
            }
        }
    }

    @Test func eachFaultHasItsFinding() {
        #expect(scene(.triggerLag, 29).lines == [])
        #expect(scene(.triggerLag, 30).lines == ["notice trigger_behind"])
        #expect(scene(.triggerLag, 50_000).lines == ["warning trigger_behind"])
        #expect(scene(.triggerRetries, 4).lines == [])
        #expect(scene(.triggerRetries, 5).lines == ["warning trigger_failing"])
        #expect(scene(.triggerSavedBatches, 1).lines == ["notice trigger_gave_up"])
        #expect(scene(.triggerStopped, 1).first.summary.hasPrefix("the trigger orders/mailer has stopped"))
    }

    @Test func aTriggerIsUnknownOnlyIfNoMemberCanReadIt() {
        let unread = Scene { scene in
            scene[1].set(.triggerUnknown, "orders/mailer", to: 1)
            scene[2].set(.triggerUnknown, "orders/mailer", to: 1)
            scene[3].set(.triggerUnknown, "orders/*", to: 1)
        }
        #expect(unread.lines == ["warning trigger_unknown"])
        #expect(unread.first.summary == "the state of the trigger orders/mailer is unknown")
        let readByOne = Scene { scene in
            scene[1].set(.triggerUnknown, "orders/mailer", to: 1)
            scene[2].set(.triggerLag, "orders/mailer", to: 0)
            scene[3].set(.triggerUnknown, "orders/*", to: 1)
        }
        #expect(readByOne.lines == [])
    }

    @Test func oneTriggerDoesNotHideAnother() {
        let lines = scene(.triggerStopped, 1, names: ["orders/mailer", "orders/search"]).lines
        #expect(lines == ["warning trigger_stopped", "warning trigger_stopped"])
    }
}
