import HTTP
import Testing

private func preconditions(_ fields: String) throws -> Preconditions {
    var parser = RequestParser()
    var offset = 0
    let event = parser.advance(bytes("PUT / HTTP/1.1↵Host: h↵Content-Length: 0↵\(fields)↵↵").span, from: &offset)
    precondition(event == .head, "a head was expected, not \(event)")
    return try parser.head.preconditions()
}

@Suite struct PreconditionsTests {
    /// Each row has the header fields of a request, whether they let it change a resource with the ETag `"1"`, and
    /// whether they let it create one that does not exist.
    @Test("Conditions allow or prevent a write as RFC 9110 says", arguments: [
        ("X: y", true, true),
        ("If-Match: *", true, false), (#"If-Match: "1""#, true, false), (#"If-Match: "2""#, false, false),
        (#"If-Match: "2" , "1""#, true, false), (#"If-Match: ,, "a,b",, "1",↵If-Match: "3""#, true, false),
        (#"If-Match: "3"↵If-Match: "1""#, true, false),
        (#"If-Match: W/"1""#, false, false), (#"If-Match: W/"1", "1""#, true, false),
        ("If-None-Match: *", false, true), (#"If-None-Match: "1""#, false, true), (#"If-None-Match: "2""#, true, true),
        (#"If-None-Match: W/"1""#, false, true), (#"If-None-Match: "2", "1""#, false, true),
        (#"If-None-Match: "*""#, true, true), (#"If-None-Match: """#, true, true),
        (#"If-Match: "1"↵If-None-Match: "2""#, true, false), (#"If-Match: "1"↵If-None-Match: "1""#, false, false),
        ("If-Match: *↵If-None-Match: *", false, false), (#"If-Match: "2"↵If-None-Match: "2""#, false, false),
    ])
    func writes(fields: String, mayChange: Bool, mayCreate: Bool) throws {
        let preconditions = try preconditions(fields)
        #expect(preconditions.allowWrite(to: EntityTag("1".utf8)) == mayChange)
        #expect(preconditions.allowWrite(to: nil) == mayCreate)
    }

    @Test("An earlier tag of an unchanged resource counts like its current one", arguments: [
        (#"If-Match: "1""#, true), (#"If-Match: "2""#, true), (#"If-Match: W/"1""#, false), (#"If-Match: "3""#, false),
        (#"If-None-Match: "1""#, false), (#"If-None-Match: W/"1""#, false), (#"If-None-Match: "3""#, true),
    ])
    func aliases(fields: String, mayChange: Bool) throws {
        let (preconditions, aliases) = (try preconditions(fields), [EntityTag("1".utf8)])
        #expect(preconditions.allowWrite(to: EntityTag("2".utf8), aliases: aliases) == mayChange)
        #expect(preconditions.allowWrite(to: nil, aliases: aliases) == preconditions.allowWrite(to: nil))
    }

    @Test("A malformed list of tags is refused, and the field is named", arguments: [
        "", ",", "1", #""1"#, #"1""#, #""1" "2""#, #""1";"2""#, #"w/"1""#, #"W/ "1""#, "W/1", #"*, "1""#, "**", "'1'",
        #""a b""#, #""a␉b""#, "*↵FIELD: *", #""1"↵FIELD: *"#, #""1"↵FIELD: 2"#,
    ])
    func malformed(value: String) {
        for (name, field) in [("If-Match", KnownHeader.ifMatch), ("If-None-Match", .ifNoneMatch)] {
            let error = #expect(throws: RequestHead.MalformedCondition.self) {
                try preconditions("\(name): " + value.replacing("FIELD", with: name))
            }
            #expect(error?.field == field)
        }
    }
}
