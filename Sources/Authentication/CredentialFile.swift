internal import Base
#if canImport(Glibc)
internal import Glibc
#else
internal import Darwin
#endif

/// Reads files with secrets or with digests of secrets. The calling thread waits for the disk.
package enum CredentialFile {
    private static let maximumBytes = 1 << 20

    /// Returns the content of a file. Throws if other users than its owner can read or change it. Its group may read
    /// it, because Kubernetes mounts secrets in that way. A file that `isPublic`, such as a certificate, may have any
    /// mode.
    package static func read(_ path: String, isPublic: Bool = false) throws(CredentialError) -> [UInt8] {
        let file = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { throw failure(path) }
        defer { close(file) }
        var status = stat()
        guard fstat(file, &status) == 0 else { throw failure(path) }
        guard isPublic || status.st_mode & 0o027 == 0 else {
            let mode = String(status.st_mode & 0o777, radix: 8)
            throw CredentialError("other users can read or change the file \(path) (mode \(mode)); run chmod 600 on it")
        }
        var content: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 65_536)
        while true {
            let count = systemRead(file, &buffer, buffer.count)
            if count == 0 { return Array(content[...].withoutByteOrderMark) }
            guard count > 0 || errno == EINTR else { throw failure(path) }
            content += buffer[..<max(0, count)]
            guard content.count <= maximumBytes else {
                throw CredentialError("the file \(path) has more than \(maximumBytes >> 20) MiB")
            }
        }
    }

    private static func failure(_ path: String) -> CredentialError {
        CredentialError("cannot read the file \(path): \(String(cString: strerror(errno)))")
    }
}

private func systemRead(_ file: Int32, _ buffer: UnsafeMutableRawPointer, _ count: Int) -> Int {
    read(file, buffer, count)
}
