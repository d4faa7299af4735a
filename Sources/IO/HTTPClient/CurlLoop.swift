internal import CCurl
internal import Reactor

/// The part of libcurl that runs all requests of an HTTP client (its multi handle), driven by an event loop. The loop
/// calls curl when one of its sockets is ready, and when the timeout for which curl has asked has passed. A request may
/// end during any such call, but must not be completed inside it. So ended requests are looked for later, by
/// `onProgress`, once at the end of the loop iteration.
final class CurlLoop {
    private let loop: EventLoop
    private let timer: Timer
    private let multi: UnsafeMutableRawPointer
    private var sockets = SocketTable()
    private var isOpen = true
    private var progressIsEnqueued = false
    /// A closure that looks for requests that have ended. It is called at the end of every loop iteration in which curl
    /// ran. The HTTP client that owns this object sets it once; the closure keeps the client alive until `close`.
    var onProgress: (() -> Void)?

    init(loop: EventLoop, maximumConnections: Int) {
        precondition(Self.isInitialised, "curl cannot be initialised")
        guard let multi = curl_multi_init() else { preconditionFailure("curl cannot allocate a multi handle") }
        self.loop = loop
        self.multi = multi
        timer = Timer(loop: loop)
        check(hedgehog_curl_multi_set_long(multi, CURLMOPT_PIPELINING, 0))
        check(hedgehog_curl_multi_set_long(multi, CURLMOPT_MAXCONNECTS, maximumConnections))
        check(hedgehog_curl_multi_set_pointer(multi, CURLMOPT_SOCKETDATA, borrowedPointer(to: self)))
        check(hedgehog_curl_multi_set_pointer(multi, CURLMOPT_TIMERDATA, borrowedPointer(to: self)))
        check(
            hedgehog_curl_multi_set_socket(multi) { _, socket, request, context, _ in
                owner(context, as: CurlLoop.self).watch(socket, request)
            })
        check(
            hedgehog_curl_multi_set_timer(multi) { _, milliseconds, context in
                owner(context, as: CurlLoop.self).arm(milliseconds)
            })
    }

    static var libraryVersion: String { String(cString: hedgehog_curl_version()) }

    /// Initialises libcurl, once for the whole process. It is never cleaned up, because it is needed until the process
    /// ends.
    private static let isInitialised = curl_global_init(Int(CURL_GLOBAL_DEFAULT)) == CURLE_OK

    private func check(_ code: CURLMcode) {
        precondition(code == CURLM_OK, "a call of curl failed: \(String(cString: curl_multi_strerror(code)))")
    }
}

// MARK: Adding requests, removing them and finding ended ones; must not be called from a callback of curl

extension CurlLoop {
    var openSocketCount: Int { sockets.count }

    func readSegments() -> [String: SegmentCounts] { sockets.readSegments() }

    func add(_ handle: EasyHandle) {
        check(curl_multi_add_handle(multi, handle.raw))
        noteProgress()
    }

    /// Removes an easy handle from curl's multi handle. Must be called before the handle is reused or dropped.
    func remove(_ handle: EasyHandle) {
        check(curl_multi_remove_handle(multi, handle.raw))
        noteProgress()
    }

    /// Returns a request that has ended and was not returned before, as its curl handle and its result code; nil if
    /// there is none.
    func nextEnded() -> (handle: UnsafeMutableRawPointer, code: CURLcode)? {
        var waiting: Int32 = 0
        while let message = curl_multi_info_read(multi, &waiting) {
            guard message.pointee.msg == CURLMSG_DONE, let handle = message.pointee.easy_handle else { continue }
            return (handle, hedgehog_curl_message_result(message))
        }
        return nil
    }

    /// Closes every connection of curl. All easy handles must have been removed before.
    func close() {
        precondition(isOpen, "curl was closed twice")
        isOpen = false
        check(curl_multi_cleanup(multi))
        timer.close()
        onProgress = nil
    }
}

// MARK: Sockets of lasting connections, which curl no longer watches

extension CurlLoop {
    func hasConnected(_ socket: curl_socket_t) -> Bool { sockets.hasConnected(socket) }

    /// `onClose` is called if curl closes the socket before `giveBack`, from a callback of curl.
    func lend(_ socket: curl_socket_t, account: String?, onClose: @escaping () -> Void) {
        sockets.lend(socket, account: account, onClose: onClose)
    }

    /// Returns false if the loop cannot watch the socket.
    func watchLent(
        _ socket: curl_socket_t, for interest: SocketEvents,
        _ handler: @escaping (Result<SocketEvents, ReactorError>) -> Void
    ) -> Bool {
        (try? sockets.watchLent(socket, for: interest, on: loop, handler)) != nil
    }

    /// Ends the connection. Before 7.85, curl closes such a socket only when it finds it dead in its cache.
    func giveBack(_ socket: curl_socket_t) {
        sockets.giveBack(socket)
        hedgehog_curl_shut_down(socket)
    }
}

// MARK: Calls into curl

extension CurlLoop {
    private func act(_ socket: curl_socket_t, _ events: Int32) {
        var running: Int32 = 0
        check(curl_multi_socket_action(multi, socket, events, &running))
        noteProgress()
    }

    private func report(_ event: Result<SocketEvents, ReactorError>, on socket: curl_socket_t) {
        switch (sockets.react(to: event, on: socket), event) {
        case (.notifyCurl, .success(let events)): act(socket, events.curlEvents)
        case (.notifyCurl, .failure): act(socket, CURL_CSELECT_IN | CURL_CSELECT_OUT | CURL_CSELECT_ERR)
        // A connection that receives bytes while it is idle is cut off, because curl 7.88 would send the next request
        // on it and take these bytes for the response.
        case (.sever, _): hedgehog_curl_sever(socket)
        case (.ignore, _): break
        }
    }

    private func noteProgress() {
        guard !progressIsEnqueued else { return }
        progressIsEnqueued = true
        loop.enqueue {
            self.progressIsEnqueued = false
            self.onProgress?()
        }
    }
}

// MARK: Functions that curl calls; they must not call curl themselves

extension CurlLoop {
    /// Sets the timer after which the event loop calls curl again, to the timeout that curl asks for. A timeout of 0
    /// also runs through the timer, because curl must not be called while it is itself calling this function.
    private func arm(_ milliseconds: Int) -> Int32 {
        guard isOpen else { return 0 }
        if milliseconds < 0 {
            timer.stop()
        } else {
            timer.start(afterMilliseconds: UInt64(milliseconds)) { self.act(CURL_SOCKET_TIMEOUT, 0) }
        }
        return 0
    }

    private func watch(_ socket: curl_socket_t, _ request: Int32) -> Int32 {
        guard request != CURL_POLL_REMOVE else {
            sockets.unwatch(socket)
            return 0
        }
        do {
            try sockets.watch(socket, for: SocketEvents(curlPoll: request), on: loop) { self.report($0, on: socket) }
            return 0
        } catch {
            return -1
        }
    }

    func open(_ address: UnsafeMutablePointer<curl_sockaddr>?, isLasting: Bool, account: String?) -> curl_socket_t {
        guard let address else { preconditionFailure("curl opened a socket without an address") }
        let socket = hedgehog_curl_open_socket(address)
        if socket >= 0 { sockets.didOpen(socket, isLasting: isLasting, account: account) }
        return socket
    }

    func close(_ socket: curl_socket_t) -> Int32 {
        sockets.willClose(socket)
        return hedgehog_curl_close_socket(socket)
    }
}

extension SocketEvents {
    fileprivate init(curlPoll: Int32) {
        switch curlPoll {
        case CURL_POLL_IN: self = .readable
        case CURL_POLL_OUT: self = .writable
        case CURL_POLL_INOUT: self = [.readable, .writable]
        default: preconditionFailure("curl asked for an unknown event of a socket")
        }
    }

    fileprivate var curlEvents: Int32 {
        (contains(.readable) ? CURL_CSELECT_IN : 0) | (contains(.writable) ? CURL_CSELECT_OUT : 0)
    }
}
