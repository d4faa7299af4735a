internal import HTTPClient
#if canImport(FoundationEssentials)
internal import FoundationEssentials
#else
internal import Foundation
#endif

// Converts the result of an HTTP request to a peer into the peer's answer or an error of the cluster code. The error
// tells whether the peer has perhaps processed the message. If it certainly has not, a write in the message had no
// effect.

extension Result where Success == ClientResponse, Failure == ClientError {
    var peerResult: Result<[UInt8], PeerFailure> {
        switch self {
        case .success(let response) where response.status == 200: .success(response.body)
        case .success(let response): .failure(PeerFailure(errorResponse: response))
        case .failure(let error): .failure(PeerFailure(error))
        }
    }
}

extension PeerFailure {
    init(_ error: ClientError) {
        switch error {
        case .refused: self = .refused
        case .timedOut: self = .timedOut
        case _ where error.mayHaveBeenSent: self = .broken("\(error)")
        default: self = .unreachable("\(error)")
        }
    }

    fileprivate init(errorResponse response: ClientResponse) {
        let sentence = Self.sentence(in: response.body) ?? "status \(response.status)"
        switch response.status {
        case 400, 401, 403, 409, 503: self = .rejected(sentence)
        default: self = .broken("status \(response.status): \(sentence)")
        }
    }

    private struct ErrorBody: Decodable {
        let error: String
    }

    /// Returns the explanation in the JSON body of an error response from a peer; nil if the body has another form.
    static func sentence(in body: [UInt8]) -> String? {
        guard let body = try? JSONDecoder().decode(ErrorBody.self, from: Data(body)) else { return nil }
        return String(repairing: Array(body.error.utf8.prefix(TransportLimits.sentenceBytes)).span)
    }
}
