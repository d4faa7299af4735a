internal import Cluster

// The scripts in which no peer tells a coordinator the time.
extension LineageScript {
    /// The wall clock of a single node is set two hours ahead, between a request and its repetition.
    func stepClockOfLoneNode() {
        increment(at: a)
        let request = makeIncrement(by: .withIdempotencyKey)
        let first = write(request, at: a)
        a.clock.jump(byMilliseconds: Int64(Self.twoHoursMilliseconds))
        // Until the next tick, even a hold without length keeps the steps.
        run.run(milliseconds: 2 * ClusterNode.tickMilliseconds)
        increment(at: a)
        let answer = send(request, to: a)
        expectCount(3)
        expectRepetition(answer, of: first)
        waitOutBacklog()
        expectCutMark(in: increment(at: a), followedBy: 2)
    }

    /// A paused machine resumes with a request whose repetition is trimmed. Its only peer has no confirmed time.
    func resumeBesideUncertainPeer() {
        let paused = a
        let restarted = b
        let failed = c
        increment(at: restarted)
        paused.pause()
        let request = makeIncrement(by: .sdk)
        let reply = begin(request, at: paused)
        write(request, at: restarted)
        passTime(except: paused)
        let trimmed = increment(at: restarted)
        failed.kill()
        restarted.kill()
        restarted.start()
        run.run(milliseconds: 300)
        paused.thaw()
        let answer = base.wait(for: reply)
        let wasUncertain = time(at: restarted)?.confirmedMilliseconds == nil
        failed.start()
        correctClock(of: paused)
        expectCount(3)
        guard case .unavailable(let failure)? = answer, failure.reason == .contended else {
            return run.checker.fail("the cut mark has not stopped a request: \(answer as Any)")
        }
        expect(wasUncertain, otherwise: "the restarted member has confirmed its time")
        expectCutMark(in: trimmed, followedBy: 1)
    }
}
