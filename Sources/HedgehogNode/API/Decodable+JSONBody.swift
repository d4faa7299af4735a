internal import Document
#if canImport(FoundationEssentials)
internal import FoundationEssentials
#else
internal import Foundation
#endif
internal import HTTP

extension Decodable {
    /// Decodes the JSON body of a request. If the body is invalid, the error contains the text `required`, which says
    /// which JSON members the body must have.
    init(jsonBody body: [UInt8], _ members: BodyMembers, required: String) throws(Failure) {
        let object: [UInt8]
        do {
            object = try JSONObject.check(body)
        } catch {
            throw .badJSON(error)
        }
        _ = try members.check(JSONMembers(object[...]).all)
        guard let command = try? JSONDecoder().decode(Self.self, from: Data(object)) else {
            throw .missingInBody(required)
        }
        self = command
    }
}
