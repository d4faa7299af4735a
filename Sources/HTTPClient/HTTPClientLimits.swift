/// The limits that apply to all requests of one HTTP client. The maximum size of a response body is not among them: the
/// caller sets it for each request.
package struct HTTPClientLimits: Sendable {
    /// The most requests sent and not answered yet; one more fails with `tooManyInFlight`. The same number of
    /// connections is kept for reuse: with fewer, curl would close and open a connection for nearly every request under
    /// load.
    package var maximumInFlight = 256
    /// The most bytes that the status line and the fields of a response may have together.
    package var maximumHeadBytes = 64 * 1024

    /// The most idle curl easy handles that are kept for reuse. Each holds the buffers of a request.
    static let idleHandles = 32
    /// The most bytes that the URL of a request may have.
    static let urlBytes = 64 * 1024

    package init() {}
}
