import Foundation
import HTTP
import HTTPClient
import HTTPServer
import Reactor
import TLS
import Testing

/// Tests of the HTTP server over TLS, with libcurl as the client.
@Suite struct TLSServerTests {
    @Test("Requests and responses of all sizes pass the encrypted connection unchanged", arguments: [
        0, 1, 16_383, 16_384, 16_385, 200_000, 3_000_000,
    ])
    func sizes(count: Int) throws {
        let run = try TLSRun()
        let body = (0..<count).map { UInt8(truncatingIfNeeded: $0 &* 31 &+ $0 >> 8) }
        let answers = run.send([run.request(body), run.request(Array(body.reversed()))])
        #expect(try answers.map { try $0.get().body } == [body, Array(body.reversed())])
    }

    @Test("A pool sends all sizes over one encrypted connection, and requires the server's name")
    func pool() throws {
        let run = try TLSRun()
        let pool = run.pool(to: "node-1")
        for count in [0, 1, 16_383, 16_384, 16_385, 200_000, 4_000_000, 1] {
            let body = (0..<count).map { UInt8(truncatingIfNeeded: $0 &* 31 &+ $0 >> 8) }
            let isEqual = try run.send(body, over: pool).get().body == body
            #expect(isEqual, "\(count) bytes")
        }
        #expect(run.acceptedConnections == 1)
        #expect(run.handler.names.allSatisfy { $0 == ["node-1"] })
        pool.retire()
        #expect(run.send([1], over: run.pool(to: "node-1")).map(\.status) == .success(200))
        #expect(run.failures == [])
        #expect(run.send([1], over: run.pool(to: "node-2")) == .failure(.untrustedCertificate))
    }

    @Test("A handshake that has outlasted its request serves the next one")
    func lateHandshake() throws {
        let run = try TLSRun()
        let pool = run.pool(to: "node-1")
        // On a busy machine, an attempt may end before its handshake has begun.
        for _ in 0..<100 where run.client.openConnectionCount == 0 {
            run.stallNextHandshake(milliseconds: 300)
            #expect(run.send([1], over: pool, waitMilliseconds: 200) == .failure(.connectTimedOut(milliseconds: 200)))
        }
        try #require(run.client.openConnectionCount == 1)
        run.runLoop { run.tls.counters.handshakes == 1 || run.client.openConnectionCount == 0 }
        #expect(try run.send([2], over: pool).get().body == [2])
        #expect(run.tls.counters.handshakes == 1)
    }

    // After a stall, curl serves all handshakes whose timers are due, before the loop has reported their sockets.
    @Test("A stall of the loop in any step of several handshakes breaks no connection", arguments: 1...6)
    func stallInHandshakes(iteration: Int) throws {
        let run = try TLSRun()
        let pool = run.pool(to: "node-1")
        let timer = Reactor.Timer(loop: run.loop)
        var iterations = 0
        run.loop.addIterationHook { _ in
            iterations += 1
            if iterations == iteration { timer.start(afterMilliseconds: 0) { usleep(300_000) } }
        }
        var post = ConnectionPool.Post(path: "/", body: [1])
        post.connectTimeoutMilliseconds = 60_000
        post.timeoutMilliseconds = 60_000
        var answers: [Result<[UInt8], ClientError>] = []
        for _ in 0..<3 { pool.send(post) { answers.append($0.map(\.body)) } }
        run.runLoop { answers.count == 3 }
        timer.close()
        #expect(answers == [.success([1]), .success([1]), .success([1])])
        #expect(run.acceptedConnections == 3)
    }

    @Test("A client with a certificate of the trusted authority proves the names in it, one without proves none")
    func names() throws {
        let run = try TLSRun()
        var request = run.request([1])
        #expect(try run.send([request])[0].get().status == 200)
        #expect(run.handler.names == [[]])
        request.certificates.own = .file(run.files.path("node"))
        request.certificates.key = .file(run.files.path("node.key"))
        // The test sends a second request, now with a client certificate. The first one had none, so libcurl must open
        // a new connection for it.
        #expect(try run.send([request])[0].get().status == 200)
        #expect(run.handler.names == [[], ["node-1"]])
    }

    @Test("A client with a certificate of another authority is refused, and the reason is reported")
    func foreign() throws {
        let run = try TLSRun()
        var request = run.request([1])
        request.certificates.own = .file(run.files.path("foreign"))
        request.certificates.key = .file(run.files.path("foreign.key"))
        #expect(throws: ClientError.self) { try run.send([request])[0].get() }
        #expect(run.tls.counters.failures == 1 && run.handler.names.isEmpty)
        #expect(run.failures.count == 1 && run.failures[0].contains("certificate verify failed"), "\(run.failures)")
    }

    @Test("The server proves its name: a client that expects another one does not send its request")
    func serverName() throws {
        let run = try TLSRun()
        var request = run.request([1])
        request.url = "https://node-2:\(run.port)/"
        request.connectAddress = "127.0.0.1:\(run.port)"
        #expect(throws: ClientError.self) { try run.send([request])[0].get() }
        request.checksServerName = false
        #expect(try run.send([request])[0].get().status == 200)
        request.url = "https://node-1:\(run.port)/"
        request.checksServerName = true
        #expect(try run.send([request])[0].get().status == 200)
    }

    @Test("HTTP without TLS is served if it is allowed; otherwise the answer says what to do", arguments: [true, false])
    func plain(isAllowed: Bool) throws {
        let run = try TLSRun(allowsPlain: isAllowed)
        var request = run.request([1, 2])
        request.url = "http://127.0.0.1:\(run.port)/"
        let response = try run.send([request])[0].get()
        #expect(response.status == (isAllowed ? 200 : 400))
        #expect(response.body == (isAllowed ? [1, 2] : Array("use https\n".utf8)))
        #expect(run.tls.counters.plainRefusals == (isAllowed ? 0 : 1))
    }

    @Test("Replaced credentials apply to new connections, and existing ones go on")
    func reload() throws {
        let run = try TLSRun()
        #expect(try run.send([run.request([1])])[0].get().status == 200)
        run.tls.credentials = try run.files.credentials(certificate: "foreign", key: "foreign.key", authorities: nil)
        #expect(try run.send([run.request([1])])[0].get().status == 200)
        // The test sends two requests at once. One uses the open connection. The other needs a new one and must fail,
        // because the client does not trust the server's new certificate.
        let answers = run.send([run.request([1]), run.request([1])]).map { (try? $0.get())?.status }
        #expect(answers.contains(200) && answers.contains(nil))
    }

    @Test("A wrong file is refused with a sentence that names it", arguments: [
        ("missing", "node.key", nil, "missing has no certificate in PEM format"),
        ("broken", "node.key", nil, "broken has no certificate in PEM format"),
        ("node", "foreign.key", nil, "foreign.key has no private key in PEM format that belongs to the certificate"),
        ("node", "node.key", "node.key", "node.key has no certificates of authorities in PEM format"),
    ] as [(String, String, String?, String)])
    func files(certificate: String, key: String, authorities: String?, sentence: String) throws {
        let files = try TLSFiles()
        do {
            _ = try files.credentials(certificate: certificate, key: key, authorities: authorities)
            Issue.record("the files were accepted")
        } catch let error as TLSFileError {
            #expect(error.description.contains(sentence), "\(error)")
        }
    }

    @Test("The end of a certificate's validity is read")
    func expiry() throws {
        let end = try TLSFiles().credentials().expirySeconds
        #expect((4_900_000_000..<5_000_000_000).contains(end), "\(end)")
    }
}

/// A server with TLS and a client of it on one event loop, which the thread of the test runs.
private final class TLSRun {
    let files: TLSFiles
    let loop: EventLoop
    let tls: TLSServer
    let handler = EchoHandler()
    let port: UInt16
    private(set) var failures: [String] = []
    private let server: Server
    let client: Client

    init(allowsPlain: Bool = false) throws {
        files = try TLSFiles()
        loop = try EventLoop()
        let refusal = "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: 10\r\n\r\nuse https\n"
        tls = try TLSServer(
            loop: loop, credentials: files.credentials(), allowsPlain: allowsPlain, plainRefusal: Array(refusal.utf8))
        server = Server(loop: loop, handler: handler)
        server.makeCipher = { [tls] in tls.makeSession() }
        port = try server.listen(on: SocketAddress("127.0.0.1:0")).port
        client = Client(loop: loop)
        tls.onFailure = { [unowned self] in self.failures.append($0.reason) }
    }

    deinit {
        server.closeRemaining()
        client.close()
        loop.close()
    }

    func request(_ body: [UInt8]) -> ClientRequest {
        var request = ClientRequest(.post, url: "https://127.0.0.1:\(port)/", body: body)
        request.certificates.authorities = .file(files.path("authority"))
        return request
    }

    var acceptedConnections: Int { Int(server.counters.acceptedConnections) }

    /// The pool presents the certificate of node-1.
    func pool(to name: String) -> ConnectionPool {
        var destination = Destination(authority: name)
        destination.connectAddress = "127.0.0.1:\(port)"
        destination.certificates = ClientCertificates(
            authorities: .file(files.path("authority")), own: .file(files.path("node")),
            key: .file(files.path("node.key")))
        return ConnectionPool(client, to: destination)
    }

    /// Blocks the loop, which the server and the client share, when the server accepts its next connection.
    func stallNextHandshake(milliseconds: UInt64) {
        let end = EventLoop.monotonicNanoseconds() + milliseconds * 1_000_000
        server.makeCipher = { [tls] in
            while EventLoop.monotonicNanoseconds() < end {}
            return tls.makeSession()
        }
    }

    func runLoop(until isDone: @escaping () -> Bool) {
        let timer = Reactor.Timer(loop: loop)
        timer.start(afterMilliseconds: 10, repeatMilliseconds: 10) { if isDone() { self.loop.stop() } }
        loop.run()
        timer.close()
    }

    func send(
        _ body: [UInt8], over pool: ConnectionPool, waitMilliseconds: UInt64 = 60_000
    ) -> Result<ClientResponse, ClientError> {
        var post = ConnectionPool.Post(path: "/", body: body)
        post.connectTimeoutMilliseconds = waitMilliseconds
        post.timeoutMilliseconds = 60_000
        var answer = Result<ClientResponse, ClientError>.failure(.cancelled)
        pool.send(post) {
            answer = $0
            self.loop.stop()
        }
        loop.run()
        return answer
    }

    func send(_ requests: [ClientRequest]) -> [Result<ClientResponse, ClientError>] {
        var answers = [Result<ClientResponse, ClientError>?](repeating: nil, count: requests.count)
        for (index, request) in requests.enumerated() {
            client.send(request) { answer in
                answers[index] = answer
                if !answers.contains(where: { $0 == nil }) { self.loop.stop() }
            }
        }
        loop.run()
        return answers.compactMap { $0 }
    }
}

/// Answers each request with its own body, and notes which of the names `node-1` and `node-2` the certificate of the
/// client proves.
private final class EchoHandler: RequestHandler {
    private(set) var names: [[String]] = []

    func maximumBodyBytes(for head: RequestHead) -> Int { 4 << 20 }
    func streamsBody(of head: RequestHead) -> Bool { false }

    func handle(_ exchange: Exchange) {
        names.append(["node-1", "node-2"].filter(exchange.isPeer))
        exchange.respond(status: .ok, fields: [], body: exchange.body)
    }

    func refuse(_ exchange: Exchange, _ rejection: Rejection) {
        exchange.respond(status: rejection.status, fields: [], body: [])
    }

    func exchangeDidFinish(_ exchange: Exchange) {}
}
