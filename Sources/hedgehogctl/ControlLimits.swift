/// The limits and timeouts of hedgehogctl.
enum ControlLimits {
    static let connectTimeoutMilliseconds = 3_000
    /// The time after which hedgehogctl gives up a request that changes nothing.
    static let readTimeoutMilliseconds = 5_000
    /// The time limit of a request that counts the items of a range. It is longer than a node's operation timeout,
    /// after which the node answers with the count so far.
    static let countTimeoutMilliseconds = 10_000
    /// The time limit of a request that changes something. It is far longer than a node's operation timeout, so that
    /// the node's own error arrives first and tells what became of the change.
    static let writeTimeoutMilliseconds = 30_000
    /// If the user named several nodes, hedgehogctl waits for the answer of one for this time before it asks the next
    /// one, too.
    static let failoverMilliseconds: UInt64 = 300
    /// The time limit of a request that a command sends to every member. It is short, so that the answers of the other
    /// members are shown in time if one does not answer.
    static let memberTimeoutMilliseconds = 2_000
    /// The time limit of an answer as a whole if hedgehogctl prints it while it arrives, such as a scan. It can be as
    /// long as a day, because a separate, short limit on the wait for each piece detects a node that has stopped.
    static let streamTimeoutMilliseconds = 86_400_000
    /// How many times a backup or a restore repeats a request, once a second, while the node answers that it cannot
    /// serve it yet.
    static let repetitions = 60
    /// The most spans requested from one node.
    static let spans = 5_000
    /// The most traces shown for one request id, newest first.
    static let traces = 20
    /// The largest answer, in bytes, that hedgehogctl reads into memory as a whole.
    static let answerBytes = 64 * 1024 * 1024
    /// The largest item read from a file or from standard input; a node's own limit, `--max-item-bytes`, is lower.
    static let inputBytes = 64 * 1024 * 1024
    /// The most bytes of one entry of a scan's answer, key and item together.
    static let entryBytes = 64 * 1024 * 1024
    /// The most bytes that a scan's answer may have besides its entries.
    static let envelopeBytes = 64 * 1024
    /// The number of buffered bytes at which hedgehogctl writes its output.
    static let outputBufferBytes = 64 * 1024
    /// The most characters of an invalid answer that an error message shows.
    static let invalidAnswerCharacters = 200
}
