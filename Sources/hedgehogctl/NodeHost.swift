internal import ArgumentParser
internal import Reactor

/// The place at which a new node will be reached: a host name or an IP address, and a port.
struct NodeHost: Codable, Hashable, CustomStringConvertible {
    private static let standardPort: UInt16 = 8081

    /// The name or the address, without the brackets of IPv6.
    let host: String
    let port: UInt16

    init(parsing text: String) throws {
        let forms = [text, "\(text):\(Self.standardPort)", "[\(text)]:\(Self.standardPort)"]
        guard let whole = forms.compactMap({ try? Endpoint($0.lowercased()) }).first(where: \.isDialable)?.description,
            let colon = whole.lastIndex(of: ":"), let port = UInt16(whole[colon...].dropFirst())
        else { throw ValidationError("give one host such as db-1.example.com or 10.0.0.1:8081 in each argument") }
        host = whole[..<colon].filter { $0 != "[" && $0 != "]" }
        self.port = port
    }

    var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
    var isAddress: Bool { (try? SocketAddress(description)) != nil }
    var isLoopback: Bool { host == "localhost" || host == "::1" || isAddress && host.hasPrefix("127.") }

    /// The address on which the node listens. A machine need not have the address at which others reach it.
    var bind: String {
        if isLoopback { return isAddress ? description : "127.0.0.1:\(port)" }
        return host.contains(":") ? "[::]:\(port)" : "0.0.0.0:\(port)"
    }

    func sharesMachine(with other: NodeHost) -> Bool { host == other.host || isLoopback && other.isLoopback }
}
