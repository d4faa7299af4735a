import Testing

/// Tests the HTTP answers around a change of the members.
@Suite struct MemberChangeAnswerTests {
    @Test("A change that needs a member which is down is answered with 503 and the name of that member")
    func memberMissing() throws {
        let cluster = try TestCluster()
        cluster.stop(1)
        let answer = try #require(cluster.client(0).ask("DELETE", "/api/v1/cluster/nodes/node-3", [], []))
        #expect(answer.status == 503 && answer.json["code"] as? String == "member_unavailable", "\(answer.text)")
        #expect(answer.text.contains("node-2: "))
    }
}
