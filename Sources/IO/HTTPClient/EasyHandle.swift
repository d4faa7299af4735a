internal import CCurl

/// Curl's easy handle, which executes one request at a time. Handles are reused because they keep their buffers. All
/// options are reset and set again for each request, so nothing remains of the previous one.
final class EasyHandle {
    let raw: UnsafeMutableRawPointer
    private var headerList: UnsafeMutablePointer<curl_slist>?
    private var connectList: UnsafeMutablePointer<curl_slist>?
    /// Owns the sockets.
    private let curl: CurlLoop
    /// The account of the latest request.
    private var account: String?
    /// A handle that only opens a connection is never reused.
    private var isConnectionOnly: Bool = false
    /// The socket that curl has last opened for this handle. It may be closed, and its number taken by another.
    private var lastSocket: curl_socket_t?

    init(curl: CurlLoop) {
        guard let raw = curl_easy_init() else { preconditionFailure("curl cannot allocate an easy handle") }
        self.raw = raw
        self.curl = curl
    }

    deinit {
        curl_easy_cleanup(raw)
        curl_slist_free_all(headerList)
        curl_slist_free_all(connectList)
    }

    /// Sets all options of this curl handle for `request`. `transfer` receives the response, and must live until the
    /// request has ended.
    func configure(_ request: ClientRequest, transfer: Transfer) {
        configureDestination(request)
        if request.usesOwnConnection {
            set(CURLOPT_FRESH_CONNECT, 1)
            set(CURLOPT_FORBID_REUSE, 1)
        }
        set(CURLOPT_TIMEOUT_MS, request.timeoutMilliseconds)
        setMethod(request)
        setHeaderLines(request)
        // Curl passes the length of received data to its callbacks as the size of one element and the number of
        // elements. The size is always 1, so it is ignored.
        set(CURLOPT_WRITEFUNCTION) { bytes, _, count, context in
            owner(context, as: Transfer.self).appendBody(UnsafeRawBufferPointer(start: bytes, count: count))
        }
        set(CURLOPT_HEADERFUNCTION) { bytes, _, count, context in
            owner(context, as: Transfer.self).appendHead(UnsafeRawBufferPointer(start: bytes, count: count))
        }
        set(CURLOPT_WRITEDATA, borrowedPointer(to: transfer))
        set(CURLOPT_HEADERDATA, borrowedPointer(to: transfer))
    }

    /// Makes this handle only open a connection to the server of `request`, for `send` and `receive`.
    func configureConnectionOnly(_ request: ClientRequest) {
        configureDestination(request)
        isConnectionOnly = true
        set(CURLOPT_CONNECT_ONLY, 1)
        // curl reads at most this much at once, also into the buffer of a caller.
        set(CURLOPT_BUFFERSIZE, HTTPClientLimits.readBytes)
    }

    private func configureDestination(_ request: ClientRequest) {
        account = request.account
        configureConnection()
        configure(request.certificates)
        set(CURLOPT_URL, request.url)
        if !request.checksServerName { set(CURLOPT_SSL_VERIFYHOST, 0) }
        if let address = request.connectAddress {
            // Curl's option CONNECT_TO has the form `host:port:address`: for URLs with this host and port, curl
            // connects to the address. Without a host and port, it does so for every URL.
            connectList = curl_slist_append(nil, "::" + address)
            set(CURLOPT_CONNECT_TO, connectList.map { UnsafeRawPointer($0) })
        }
        set(CURLOPT_CONNECTTIMEOUT_MS, request.connectTimeoutMilliseconds)
    }

    /// Releases the body, the header lines and all options of the last request of this curl handle. Must be called only
    /// after the handle was removed from curl's multi handle, which runs the requests.
    func reset() {
        curl_easy_reset(raw)
        curl_slist_free_all(headerList)
        curl_slist_free_all(connectList)
        headerList = nil
        connectList = nil
    }

    private func open(_ address: UnsafeMutablePointer<curl_sockaddr>?) -> curl_socket_t {
        let socket = curl.open(address, isLasting: isConnectionOnly, account: account)
        lastSocket = socket
        return socket
    }

    private func configureConnection() {
        set(CURLOPT_NOSIGNAL, 1)
        set(CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1)
        check(hedgehog_curl_allow_only_http(raw))
        check(hedgehog_curl_leave_resolver(raw))
        // No proxy is used, whatever the environment says: an error of the proxy would be mistaken for one of the
        // called server.
        set(CURLOPT_PROXY, "")
        // Curl must keep dot segments in the path of the URL, since the key of an item can be "..".
        set(CURLOPT_PATH_AS_IS, 1)
        check(hedgehog_curl_set_open_socket(raw) { owner($0, as: EasyHandle.self).open($2) })
        check(hedgehog_curl_set_close_socket(raw) { owner($0, as: CurlLoop.self).close($1) })
        set(CURLOPT_OPENSOCKETDATA, borrowedPointer(to: self))
        set(CURLOPT_CLOSESOCKETDATA, borrowedPointer(to: curl))
    }

    /// Sets the certificate authorities to trust, and the client's certificate and key. A missing or invalid file is
    /// not noticed here; it makes the request fail later.
    private func configure(_ certificates: ClientCertificates) {
        // If certificate authorities are given, two defaults of curl are turned off: it would also trust those in the
        // system's folder, and it would cache the given ones for a day and so miss that their file was replaced.
        if certificates.authorities != nil {
            set(CURLOPT_CAPATH, UnsafeRawPointer?.none)
            check(hedgehog_curl_cache_no_authorities(raw))
        }
        set(certificates.authorities, file: CURLOPT_CAINFO, bytes: CURLOPT_CAINFO_BLOB)
        set(certificates.own, file: CURLOPT_SSLCERT, bytes: CURLOPT_SSLCERT_BLOB)
        set(certificates.key, file: CURLOPT_SSLKEY, bytes: CURLOPT_SSLKEY_BLOB)
    }

    private func set(_ text: ClientCertificates.PEM?, file fileOption: CURLoption, bytes bytesOption: CURLoption) {
        switch text {
        case .file(let path): set(fileOption, path)
        case .bytes(let bytes): check(hedgehog_curl_set_bytes(raw, bytesOption, bytes, bytes.count))
        case nil: break
        }
    }

    private func setMethod(_ request: ClientRequest) {
        switch request.method {
        case .get: set(CURLOPT_HTTPGET, 1)
        case .head: set(CURLOPT_NOBODY, 1)
        case .delete: set(CURLOPT_CUSTOMREQUEST, request.method.rawValue)
        case .put, .post, .patch:
            set(CURLOPT_POST, 1)
            set(CURLOPT_CUSTOMREQUEST, request.method.rawValue)
            check(hedgehog_curl_set_offset(raw, CURLOPT_POSTFIELDSIZE_LARGE, curl_off_t(request.body.count)))
            // Curl makes its own copy of the request's body, so the original may be freed while the request is running.
            guard !request.body.isEmpty else { return set(CURLOPT_COPYPOSTFIELDS, "") }
            request.body.withUnsafeBytes { set(CURLOPT_COPYPOSTFIELDS, $0.baseAddress) }
        }
    }

    /// A header line of the form `Name:` keeps curl from adding that field by itself. For a body above 1 MiB, curl
    /// would add `Expect: 100-continue`, which delays the request by one second if the server ignores it.
    private func setHeaderLines(_ request: ClientRequest) {
        for line in request.headerLines + ["Expect:", "Accept:", "Content-Type:"] {
            guard let longer = curl_slist_append(headerList, line) else {
                preconditionFailure("curl cannot allocate a header line")
            }
            headerList = longer
        }
        set(CURLOPT_HTTPHEADER, headerList.map { UnsafeRawPointer($0) })
    }
}

// MARK: The bytes of a connection that curl has only opened

extension EasyHandle {
    enum Progress: Equatable {
        case moved(bytes: Int)
        case blocked
        /// The server has closed its sending side.
        case ended
        case failed
    }

    /// Whether TCP has connected, while curl may still be in the handshake of TLS.
    var hasReachedServer: Bool { lastSocket.map(curl.hasConnected) ?? false }

    var activeSocket: curl_socket_t? {
        let socket = hedgehog_curl_active_socket(raw)
        return socket < 0 ? nil : socket
    }

    func send(_ bytes: [UInt8], from offset: Int) -> Progress {
        var count = 0
        let code = bytes[offset...].withUnsafeBytes { curl_easy_send(raw, $0.baseAddress, $0.count, &count) }
        return progress(code, count)
    }

    func receive(into buffer: UnsafeMutableBufferPointer<UInt8>) -> Progress {
        var count = 0
        let code = curl_easy_recv(raw, buffer.baseAddress, buffer.count, &count)
        return progress(code, count)
    }

    private func progress(_ code: CURLcode, _ count: Int) -> Progress {
        guard code == CURLE_OK else { return code == CURLE_AGAIN ? .blocked : .failed }
        return count > 0 ? .moved(bytes: count) : .ended
    }
}

// MARK: Reading what curl recorded about a request that has ended

extension EasyHandle {
    /// The number of bytes of the request that were sent, added up over all connections on which curl tried it. If it
    /// is 0, the server has certainly not executed the request.
    var bytesSent: Int { long(CURLINFO_REQUEST_SIZE) }

    /// The errno of the last connection attempt that failed, or 0. It distinguishes a refused connection from other
    /// failures.
    var systemError: Int32 { Int32(truncatingIfNeeded: long(CURLINFO_OS_ERRNO)) }

    private func long(_ name: CURLINFO) -> Int {
        var value = 0
        check(hedgehog_curl_get_long(raw, name, &value))
        return value
    }
}

// Curl rejects an option only if it was built without it or cannot allocate memory. The process then ends, because the
// request could not be sent as intended.
extension EasyHandle {
    private func set(_ option: CURLoption, _ value: Int) {
        check(hedgehog_curl_set_long(raw, option, value))
    }

    private func set(_ option: CURLoption, _ value: UnsafeRawPointer?) {
        check(hedgehog_curl_set_pointer(raw, option, value))
    }

    private func set(_ option: CURLoption, _ text: String) {
        text.withCString { check(hedgehog_curl_set_pointer(raw, option, $0)) }
    }

    private func set(_ option: CURLoption, _ callback: @escaping hedgehog_curl_write_callback) {
        check(hedgehog_curl_set_write(raw, option, callback))
    }

    private func check(_ code: CURLcode) {
        precondition(code == CURLE_OK, "curl rejected an option: \(String(cString: curl_easy_strerror(code)))")
    }
}
