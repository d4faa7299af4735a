import Foundation
import HTTP
@testable import Gateway
@testable import HedgehogNode
import Testing

@Suite struct ErrorCodeTests {
    @Test("docs/reference/api.md lists each error code with its status")
    func document() throws {
        let page = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
            .appendingPathComponent("../../docs/reference/api.md").standardized
        let listed = try String(contentsOf: page, encoding: .utf8).matches(of: /(?m)^\| `([a-z_]+)` \| ([45]\d\d) \|/)
            .map { "\($0.1) \($0.2)" }
        #expect(listed.sorted() == ErrorCode.allCases.map { "\($0.rawValue) \($0.status.code)" }.sorted())
    }

    @Test("Each status with which the HTTP server refuses a request has a code", arguments: [
        400, 408, 411, 413, 414, 417, 431, 501, 503, 505,
    ])
    func rejections(status: Int) throws {
        let status = try #require(ErrorCode.allCases.map(\.status).first { $0.code == status })
        #expect(ErrorCode(ofRejection: status).status == status)
    }
}
