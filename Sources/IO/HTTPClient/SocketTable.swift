internal import Reactor

/// The sockets that curl uses, by descriptor, each with the poller through which the event loop watches it.
///
/// Curl asks to stop watching a socket after each request, and to watch it again for the next. Replacing the poller
/// each time would cost four system calls, so a connection keeps its poller until curl closes the socket.
///
/// Curl closes two kinds of descriptors without a callback: its internal ones, such as those of its resolver, and (in
/// curl 7.88) sockets that failed to connect. Their pollers are closed as soon as curl asks to stop watching them.
/// [Otherwise: a new connection gets the same descriptor number, and cannot be watched because the old poller still
/// holds that number.]
struct SocketTable {
    private struct Socket {
        /// Whether curl opened this socket for a connection, and not for a use of its own, such as waking itself.
        let isConnection: Bool
        /// Whether curl only opens this connection, for a `LastingConnection`.
        var isLasting: Bool = false
        var account: String?
        var poller: SocketPoller?
        /// The events, readable or writable, for which the event loop watches the socket.
        var interest: SocketEvents = []
        /// Whether curl has asked to be told when this socket is readable or writable. If not, the connection is idle,
        /// and is cut off when the server sends bytes on it or closes it.
        var isWanted = false
        /// Whether the socket has connected to the server. If so, the event loop watches it even between requests, to
        /// notice when the server closes it. Set when curl first asks for read events, because while connecting curl
        /// asks only for write events.
        var hasConnected = false
        /// Set while a `LastingConnection` watches the socket in place of curl.
        var onClose: (() -> Void)?
    }

    private var sockets: [Int32: Socket] = [:]
    /// Has only sockets that have connected, because curl may close the others without notice.
    private var segments: SegmentLedger = SegmentLedger()

    var count: Int { sockets.count }

    mutating func readSegments() -> [String: SegmentCounts] { segments.readAll() }

    mutating func didOpen(_ descriptor: Int32, isLasting: Bool, account: String?) {
        // Curl may have closed an older socket with the same descriptor number without notice. The event loop's watcher
        // of that socket is closed here, because it would never report an event of the new socket.
        willClose(descriptor)
        sockets[descriptor] = Socket(isConnection: true, isLasting: isLasting, account: account)
    }

    /// Forgets the curl socket with this descriptor, and makes the event loop stop watching it. Must be called before
    /// the descriptor is closed.
    mutating func willClose(_ descriptor: Int32) {
        segments.willClose(descriptor)
        let socket = sockets.removeValue(forKey: descriptor)
        socket?.poller?.close()
        socket?.onClose?()
    }

    func hasConnected(_ descriptor: Int32) -> Bool { sockets[descriptor]?.hasConnected == true }

    /// Requires: the socket is connected. Without TLS, curl has never asked to read it, so the table has dropped it.
    mutating func lend(_ descriptor: Int32, account: String?, onClose: @escaping () -> Void) {
        var socket = sockets[descriptor] ?? Socket(isConnection: true, account: account)
        if !socket.hasConnected { segments.didConnect(descriptor, account: account) }
        socket.hasConnected = true
        socket.onClose = onClose
        sockets[descriptor] = socket
    }

    mutating func watchLent(
        _ descriptor: Int32, for interest: SocketEvents, on loop: EventLoop,
        _ handler: @escaping (Result<SocketEvents, ReactorError>) -> Void
    ) throws(ReactorError) {
        precondition(sockets[descriptor]?.onClose != nil, "a socket that is not lent was watched as such")
        // The handler replaces that of curl, also for the same events.
        sockets[descriptor]?.interest = []
        try watch(descriptor, for: interest, on: loop, handler)
    }

    /// Stops watching a lent socket, which curl is about to close.
    mutating func giveBack(_ descriptor: Int32) {
        sockets[descriptor]?.onClose = nil
        willClose(descriptor)
    }

    /// Begins to watch a socket of curl for the events in `interest`, and passes them to `handler`. If the socket is
    /// watched for the same events already, the earlier handler stays and `handler` is ignored.
    mutating func watch(
        _ descriptor: Int32, for interest: SocketEvents, on loop: EventLoop,
        _ handler: @escaping (Result<SocketEvents, ReactorError>) -> Void
    ) throws(ReactorError) {
        var socket = sockets[descriptor] ?? Socket(isConnection: false)
        socket.isWanted = true
        if interest.contains(.readable), !socket.hasConnected {
            socket.hasConnected = true
            segments.didConnect(descriptor, account: socket.account)
        }
        if socket.interest != interest || socket.poller?.isOpen != true {
            let poller: SocketPoller
            if let kept = socket.poller, kept.isOpen {
                poller = kept
            } else {
                poller = try SocketPoller(loop: loop, descriptor: descriptor)
                socket.poller = poller
            }
            sockets[descriptor] = socket
            try poller.start(interest, handler)
            socket.interest = interest
        }
        sockets[descriptor] = socket
    }

    mutating func unwatch(_ descriptor: Int32) {
        guard let socket = sockets[descriptor] else { return }
        if socket.isConnection && socket.hasConnected {
            sockets[descriptor]?.isWanted = false
        } else {
            willClose(descriptor)
        }
    }

    /// The reaction to an event of a watched socket: to tell curl, to cut off an idle connection, or to do nothing.
    enum Reaction {
        case notifyCurl
        /// An idle keep-alive connection must be shut down, because the server has closed it or has sent unexpected
        /// bytes. The event loop no longer watches its socket.
        case sever
        case ignore
    }

    mutating func react(to event: Result<SocketEvents, ReactorError>, on descriptor: Int32) -> Reaction {
        guard let socket = sockets[descriptor] else { return .ignore }
        if socket.isWanted {
            // The event loop stops polling a socket after a poll error. Clearing `interest` makes the next call of
            // `watch` start polling again.
            if case .failure = event { sockets[descriptor]?.interest = [] }
            return .notifyCurl
        }
        // Such a socket is not idle, but is lent at the end of this iteration. [Otherwise: a timer of curl completes a
        // handshake of TLS, and its ticket, or the event of bytes that curl has read by now, ends the new connection.]
        if socket.isLasting { return .ignore }
        socket.poller?.close()
        sockets[descriptor]?.poller = nil
        sockets[descriptor]?.interest = []
        segments.willClose(descriptor)
        return .sever
    }
}
