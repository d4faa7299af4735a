/// An entity tag: the version of a resource as HTTP names it (RFC 9110, 8.8.3).
package struct EntityTag: Equatable, Sendable {
    package let isWeak: Bool
    /// The text of the entity tag, without its quotes.
    package let opaque: ArraySlice<UInt8>

    package init(_ opaque: some Collection<UInt8>, isWeak: Bool = false) {
        self.opaque = Array(opaque)[...]
        self.isWeak = isWeak
    }
}

/// The value of an If-Match or If-None-Match field.
package enum EntityTagCondition: Equatable, Sendable {
    /// The If-Match or If-None-Match header is `*`, which matches any version of an existing resource.
    case any
    case tags([EntityTag])
}

/// The conditions under which a request is carried out (RFC 9110, 13). Conditions on times are ignored, as the RFC
/// requires of a server whose resources have no Last-Modified.
package struct Preconditions: Equatable, Sendable {
    package let ifMatch: EntityTagCondition?
    package let ifNoneMatch: EntityTagCondition?

    package init(ifMatch: EntityTagCondition? = nil, ifNoneMatch: EntityTagCondition? = nil) {
        self.ifMatch = ifMatch
        self.ifNoneMatch = ifNoneMatch
    }

    package var isEmpty: Bool { ifMatch == nil && ifNoneMatch == nil }

    /// Whether a write may change a resource. `current` is the strong entity tag of the resource, or nil if the
    /// resource does not exist. If-Match uses the strong comparison, in which a weak tag equals no tag, and
    /// If-None-Match the weak one. Both conditions must hold.
    /// `aliases` are earlier entity tags of the resource that count like the current one.
    package func allowWrite(to current: EntityTag?, aliases: [EntityTag] = []) -> Bool {
        let all = current.map { [$0] + aliases } ?? []
        let matches =
            switch ifMatch {
            case nil: true
            case .any: current != nil
            case .tags(let tags): all.contains(where: tags.contains)
            }
        return matches && !all.contains { ifNoneMatch?.lists($0) ?? false }
    }
}

extension EntityTagCondition {
    /// Parses `*` or a list of entity tags. Empty entries are skipped, but a list without any tag is malformed.
    /// [Otherwise: a client whose variable for the tag is empty sends `If-Match:` and believes that its write is
    /// conditional.]
    package init?(_ text: [UInt8]) {
        if text.elementsEqual("*".utf8) {
            self = .any
            return
        }
        var reader = EntityTagReader(rest: text[...])
        guard let tags = reader.takeAll(), !tags.isEmpty else { return nil }
        self = .tags(tags)
    }

    /// Whether an If-None-Match field with this value matches `current`, the entity tag of a resource. Weak and strong
    /// tags with the same text are equal here. If the resource does not exist, `current` is nil and nothing matches.
    package func lists(_ current: EntityTag?) -> Bool {
        guard let current else { return false }
        switch self {
        case .any: return true
        case .tags(let tags): return tags.contains { $0.opaque == current.opaque }
        }
    }
}

extension RequestHead {
    /// The error for an If-Match or If-None-Match header whose value is neither `*` nor a list of entity tags.
    package struct MalformedCondition: Error, Equatable {
        package let field: KnownHeader
    }

    /// Parses the lines of an If-Match or If-None-Match field, which together are one list. Returns nil if the request
    /// has no such field.
    package func entityTags(of field: KnownHeader) throws(MalformedCondition) -> EntityTagCondition? {
        guard values(of: field) != .absent else { return nil }
        var list: [UInt8] = []
        forEachValue(of: field) { value in
            if !list.isEmpty { list.append(UInt8(ascii: ",")) }
            list.append(contentsOf: bytes[value])
        }
        guard let condition = EntityTagCondition(list) else { throw MalformedCondition(field: field) }
        return condition
    }

    package func preconditions() throws(MalformedCondition) -> Preconditions {
        Preconditions(ifMatch: try entityTags(of: .ifMatch), ifNoneMatch: try entityTags(of: .ifNoneMatch))
    }
}

/// Reads a list of entity tags, one tag after another. The text cannot simply be split at its commas, because a tag may
/// contain commas, too.
private struct EntityTagReader {
    var rest: ArraySlice<UInt8>

    /// Returns all entity tags of an If-Match or If-None-Match field; nil if the field is malformed.
    mutating func takeAll() -> [EntityTag]? {
        var tags: [EntityTag] = []
        while true {
            skipBlanks()
            if let first = rest.first, first != UInt8(ascii: ",") {
                guard let tag = takeTag() else { return nil }
                tags.append(tag)
                skipBlanks()
            }
            guard let separator = rest.popFirst() else { return tags }
            guard separator == UInt8(ascii: ",") else { return nil }
        }
    }

    private mutating func takeTag() -> EntityTag? {
        let isWeak = rest.starts(with: "W/".utf8)
        if isWeak { rest = rest.dropFirst(2) }
        guard rest.popFirst() == UInt8(ascii: "\""), let end = rest.firstIndex(of: UInt8(ascii: "\"")) else {
            return nil
        }
        let opaque = rest[..<end]
        rest = rest[(end + 1)...]
        guard opaque.allSatisfy({ $0 > .space && $0 != 0x7F }) else { return nil }
        return EntityTag(opaque, isWeak: isWeak)
    }

    private mutating func skipBlanks() {
        rest = rest.drop { $0 == .space || $0 == .tab }
    }
}
