internal import Reactor

/// The sockets that curl has opened or asks to have watched, by descriptor. An object of the event loop, the poller,
/// watches each.
///
/// At the end of each request curl asks to stop watching the socket, and to watch it again for the next request on the
/// same connection. Closing and making a poller each time would cost four system calls, so the socket of a connection
/// keeps its poller, and stays watched, from when curl opens it until curl closes it. Two kinds of descriptors are
/// closed without a callback soon after curl asks to stop watching them, so their pollers are closed at that moment:
/// descriptors for another use, such as the pair through which curl's resolver wakes curl, and sockets whose connection
/// failed, for which curl 7.88 does not call the close function. [Otherwise: the number of such a socket is reused for
/// a connection that the server accepts, which cannot be watched because the old poller still holds that number.]
struct SocketTable {
    private struct Socket {
        /// Whether curl opened this socket for a connection, and not for a use of its own, such as waking itself.
        let isConnection: Bool
        var poller: SocketPoller?
        /// The events, readable or writable, for which the event loop watches the socket.
        var interest: SocketEvents = []
        /// Whether curl has asked to be told when this socket is readable or writable. If not, the connection is idle,
        /// and is cut off when the server sends bytes on it or closes it.
        var isWanted = false
        /// Whether the socket's connection to the server is established; if so, the socket stays watched between two
        /// requests. Curl waits only to write until then, so this becomes true when curl first waits to read.
        var hasConnected = false
    }

    private var sockets: [Int32: Socket] = [:]

    var count: Int { sockets.count }

    mutating func didOpen(_ descriptor: Int32) {
        // Curl has perhaps closed an older socket with the same descriptor number, which the event loop still watches.
        // That must end here, because it would never report an event of the new socket.
        willClose(descriptor)
        sockets[descriptor] = Socket(isConnection: true)
    }

    /// Removes the socket with this descriptor from the table and stops watching it. Must be called before the
    /// descriptor is closed.
    mutating func willClose(_ descriptor: Int32) {
        sockets.removeValue(forKey: descriptor)?.poller?.close()
    }

    /// Begins to watch a socket of curl for the events in `interest`, and passes them to `handler`. If the socket is
    /// watched for the same events already, the earlier handler stays and `handler` is ignored.
    mutating func watch(
        _ descriptor: Int32, for interest: SocketEvents, on loop: EventLoop,
        _ handler: @escaping (Result<SocketEvents, ReactorError>) -> Void
    ) throws(ReactorError) {
        var socket = sockets[descriptor] ?? Socket(isConnection: false)
        socket.isWanted = true
        if interest.contains(.readable) { socket.hasConnected = true }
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
        /// An idle connection must be cut off: the server has closed it, or has sent bytes while no request was running
        /// on it. Its socket is not watched any more.
        case sever
        case ignore
    }

    mutating func react(to event: Result<SocketEvents, ReactorError>, on descriptor: Int32) -> Reaction {
        guard let socket = sockets[descriptor] else { return .ignore }
        if socket.isWanted {
            // The object that watches a socket stops when it reports a failure, so the next call of `watch` must start
            // it again.
            if case .failure = event { sockets[descriptor]?.interest = [] }
            return .notifyCurl
        }
        socket.poller?.close()
        sockets[descriptor]?.poller = nil
        sockets[descriptor]?.interest = []
        return .sever
    }
}
