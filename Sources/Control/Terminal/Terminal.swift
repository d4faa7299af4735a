#if canImport(Glibc)
internal import Glibc
#else
internal import Darwin
#endif

/// Tells whether standard input and standard output are a terminal. If so, a person uses hedgehogctl and no script, and
/// it may ask questions or clear the screen.
enum Terminal {
    static var isInput: Bool { isatty(STDIN_FILENO) == 1 }
    static var isOutput: Bool { isatty(STDOUT_FILENO) == 1 }

    /// Clears the terminal and moves its cursor to the beginning.
    static func clear() throws(ControlFailure) {
        let output = Output()
        try output.write("\u{1B}[H\u{1B}[2J")
        try output.flush()
    }

    static func wait(seconds: UInt32) { sleep(seconds) }

    static func wait(milliseconds: UInt32) { usleep(milliseconds * 1_000) }
}
