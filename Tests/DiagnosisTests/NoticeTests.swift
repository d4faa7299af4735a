import Diagnosis
import Observability
import Testing

@Suite struct NoticeTests {
    @Test("The members that hold the feature level back share one notice") func heldLevel() {
        let scene = Scene {
            $0[1].condition.heldFeatureLevel = "6"
            $0[3].condition.heldFeatureLevel = "6"
        }
        #expect(scene.lines == ["notice feature_level_held"])
        #expect(scene.first.summary == "the feature level is held at 6 by --max-feature-level on node-1 and node-3")
    }
}
