internal import Base
internal import HTTP

/// The OpenAPI 3.1 description of the API, as JSON. It is made from the lists of routes, methods, parameters and error
/// codes that the API itself uses, so both always have the same ones.
enum OpenAPI {
    static let document: [UInt8] = JSONWriter.line {
        $0.member("openapi", "3.1.0")
        $0.member("info") {
            $0.object {
                $0.member("title", "HedgehogDB")
                $0.member("version", Build.version)
                $0.member("description", "docs/api.md describes all routes. HEAD works wherever GET does.")
            }
        }
        $0.member("security") { $0.raw { $0.append(#"[{},{"token":[]}]"#) } }
        $0.member("paths") {
            $0.object { for route in Route.documented { $0.path(route) } }
        }
        $0.member("components") {
            $0.object {
                $0.member("securitySchemes") {
                    $0.raw { $0.append(#"{"token":{"type":"http","scheme":"bearer"}}"#) }
                }
                $0.member("schemas") {
                    $0.object {
                        $0.member("Error") { $0.errorSchema() }
                        for schema in OpenAPISchema.allCases {
                            $0.member(named: schema.rawValue) { $0.raw { $0.append(schema.text) } }
                        }
                    }
                }
            }
        }
    }
}

extension Route {
    /// Every route for clients and operators that the OpenAPI document describes, each once. Table names, keys and node
    /// ids in the paths are left empty, because the document has placeholders for them.
    static let documented: [Route] = {
        let any = 0..<0
        return [
            .root, .health, .live, .ready, .metrics, .serviceDiscovery, .openAPI, .tables, .table(any),
            .tableCount(any), .items(any), .item(table: any, key: any),
            .increment(table: any, key: any), .batch(table: any), .importItems(table: any), .exportItems(table: any),
            .clusterStatus, .clusterNodes, .clusterNode(node: any), .memberChange, .clusterTableCounts,
            .clusterItems(any),
            .replicaNodes, .replicationBacklog, .replayHints(node: any), .traces, .console, .consoleFile(any),
        ] + MemberView.allCases.map { .memberView(node: any, $0) }
    }()

    /// The statuses of the errors that a valid HTTP request to this route may get. What the server refuses before it
    /// knows the route, such as a request that arrives too slowly, is not listed for each route.
    fileprivate func failures(of method: Method) -> [Status] {
        var failures: [Status] = [.badRequest]
        if requirement(method) != .none { failures += [.unauthorized, .forbidden] }
        if template?.contains("{") ?? false { failures.append(.notFound) }
        switch self {
        case .replicaNodes: failures.append(.notFound)
        case .tables where method == .post, .table where method == .delete, .clusterNode, .memberChange:
            failures.append(.conflict)
        case .clusterNodes where method == .post: failures += [.notFound, .conflict, .serviceUnavailable]
        default: break
        }
        if [.put, .post, .patch].contains(method) { failures += [.contentTooLarge, .unsupportedMediaType] }
        if method == .put || method == .patch { failures.append(.lengthRequired) }
        if !conditions(of: method).isEmpty {
            failures += [.preconditionFailed, .unprocessableContent, .notImplemented]
            if method == .patch || method == .post { failures.append(.conflict) }
        }
        switch self {
        case .metrics, .memberView: failures.append(.serviceUnavailable)
        default: break
        }
        return needsCluster ? failures + [.serviceUnavailable] : failures
    }

    /// The header fields that make an operation of this route depend on the item as it is.
    fileprivate func conditions(of method: Method) -> [String] {
        switch self {
        case .item where method != .get, .increment: ["If-Match", "If-None-Match", "Idempotency-Key"]
        default: []
        }
    }

    /// The facts about one operation of this route for the OpenAPI document: a summary, the schema of its successful
    /// answer, and that of its request body.
    fileprivate func summary(of method: Method) -> (text: String, answer: OpenAPISchema, body: OpenAPISchema?) {
        switch self {
        case .tables where method == .post: ("Create a table", .change, .newTable)
        case .tables: ("List all tables", .tables, nil)
        case .table where method == .delete: ("Delete a table with its items", .change, nil)
        case .table: ("Describe a table", .table, nil)
        case .tableCount: ("Count the items of a table or of a range of keys", .count, nil)
        case .items where method == .post: ("Save an item under a new key", .savedItem, .item)
        case .items where method == .delete:
            ("Delete the items whose keys begin with a prefix, as many as one request may", .deletedItems, nil)
        case .items, .clusterItems: ("List items in the order of their keys", .items, nil)
        case .item where method == .put: ("Save an item", .savedItem, .item)
        case .item where method == .patch: ("Change members of an item by a JSON merge patch", .foundItem, .patch)
        case .item where method == .delete: ("Delete an item", .savedItem, nil)
        case .item: ("Read an item", .foundItem, nil)
        case .increment: ("Add to a number in an item", .sum, .increment)
        case .batch where method == .get: ("Read several items", .batchResults, nil)
        case .batch: ("Read, save and delete several items; not atomic", .batchResults, .batch)
        case .importItems:
            ("Save the items of a body of any length, one JSON object a line", .importLines, .importBody)
        case .exportItems: ("All items, one JSON object a line", .exportLines, nil)
        case .ready: ("Whether requests should be sent to this node", .readiness, nil)
        case .live, .health: ("Whether the process is alive", .object, nil)
        case .metrics: ("Metrics for Prometheus", .text, nil)
        case .serviceDiscovery: ("The members, for the service discovery of Prometheus", .list, nil)
        case .replicaNodes: ("The replicas of a key and the version that each holds", .object, nil)
        case .replicationBacklog: ("The hints that this node stores for other members", .object, nil)
        case .replayHints: ("Send the hints for a member at once", .object, nil)
        case .traces: ("Recent spans of this node", .object, nil)
        case .console: ("The console, a page for people", .page, nil)
        case .consoleFile: ("A file that the console loads", .script, nil)
        case .memberView(_, let view): ("The same page of another member", view.route.summary(of: .get).answer, nil)
        case .clusterTableCounts: ("How many items of each table each node holds", .object, nil)
        case .clusterNodes where method == .post: ("Add a node that waits to join", .object, .newNode)
        case .clusterNode: ("Remove a member; its data moves to the others first", .object, nil)
        case .memberChange: ("Undo the change of the members that is under way", .object, nil)
        case .clusterStatus, .clusterNodes: ("The cluster as this node sees it", .object, nil)
        case .openAPI: ("This document", .object, nil)
        default: ("The name, version and links of this node", .object, nil)
        }
    }
}

extension JSONWriter {
    fileprivate mutating func path(_ route: Route) {
        guard let template = route.template else { return }
        member(named: template) {
            $0.object {
                for method in route.methods where method != .head { $0.operation(route, method, template) }
            }
        }
    }

    private mutating func operation(_ route: Route, _ method: Method, _ template: String) {
        let summary = route.summary(of: method)
        member(named: method.name.lowercased()) {
            $0.object {
                $0.member("summary", summary.text)
                $0.member("parameters") {
                    $0.array {
                        for part in template.split(separator: "/") where part.hasPrefix("{") {
                            $0.parameter("\(part.dropFirst().dropLast())", in: "path", schema: #"{"type":"string"}"#)
                        }
                        for name in route.parameters(of: method) {
                            $0.parameter("\(name)", in: "query", schema: parameterSchema("\(name)"))
                        }
                        for name in route.conditions(of: method) {
                            $0.parameter(name, in: "header", schema: #"{"type":"string"}"#)
                        }
                    }
                }
                if let body = summary.body {
                    $0.member("requestBody") {
                        $0.object {
                            $0.member("required", true)
                            $0.content(of: body)
                        }
                    }
                }
                $0.member("responses") { $0.responses(route, method, summary.answer) }
            }
        }
    }

    private mutating func parameter(_ name: String, in place: String, schema: String) {
        object {
            $0.member("name", name)
            $0.member("in", place)
            $0.member("required", place == "path")
            $0.member("schema") { $0.raw { $0.append(contentsOf: schema.utf8) } }
        }
    }

    private mutating func responses(_ route: Route, _ method: Method, _ answer: OpenAPISchema) {
        let isCreation =
            switch route {
            case .tables, .items: method == .post
            default: false
            }
        object {
            $0.member(isCreation ? "201" : "200") {
                $0.object {
                    $0.member("description", "success")
                    $0.content(of: answer)
                }
            }
            if case .ready = route {
                $0.member("503") {
                    $0.object {
                        $0.member("description", "requests should be sent to another node")
                        $0.content(of: answer)
                    }
                }
            }
            for status in route.failures(of: method) {
                $0.member(named: "\(status.code)") {
                    $0.object {
                        $0.member("description", "an error; its code says which")
                        $0.content(of: "#/components/schemas/Error")
                    }
                }
            }
        }
    }

    private mutating func content(of schema: OpenAPISchema) {
        content(of: schema.reference, type: schema.mediaType)
    }

    private mutating func content(of reference: String, type: String = "application/json") {
        member("content") {
            $0.object {
                $0.member(named: type) {
                    $0.object { $0.member("schema") { $0.object { $0.member("$ref", reference) } } }
                }
            }
        }
    }

    fileprivate mutating func errorSchema() {
        object {
            $0.member("type", "object")
            $0.array("required", ["error", "code"]) { $0.text($1) }
            $0.member("properties") {
                $0.object {
                    $0.member("error") { $0.object { $0.member("type", "string") } }
                    $0.member("code") {
                        $0.object { $0.array("enum", ErrorCode.allCases) { $0.text($1.rawValue) } }
                    }
                    $0.member("outcome") {
                        $0.object { $0.array("enum", ["not_applied", "unknown"]) { $0.text($1) } }
                    }
                }
            }
        }
    }
}

/// The JSON schema of a parameter in a URL's query.
private func parameterSchema(_ name: String) -> String {
    switch name {
    case "consistency": #"{"enum":["strong","eventual"]}"#
    case "limit", "max_errors": #"{"type":"integer","minimum":1}"#
    case "created", "keys_only", "reverse", "versions", "upsert": #"{"type":"boolean"}"#
    default: #"{"type":"string"}"#
    }
}

/// The JSON schemas of requests and answers, by their names in the OpenAPI document.
private enum OpenAPISchema: String, CaseIterable {
    case object = "Object"
    case list = "List"
    case text = "Text"
    case page = "Page"
    case script = "Script"
    case item = "Item"
    case foundItem = "FoundItem"
    case savedItem = "SavedItem"
    case patch = "MergePatch"
    case increment = "Increment"
    case sum = "Sum"
    case items = "Items"
    case deletedItems = "DeletedItems"
    case newTable = "NewTable"
    case newNode = "NewNode"
    case change = "TableChange"
    case table = "Table"
    case tables = "Tables"
    case count = "Count"
    case batch = "Batch"
    case batchResults = "BatchResults"
    case readiness = "Readiness"
    case importBody = "ImportBody"
    case importLines = "ImportLines"
    case exportLines = "ExportLines"

    var mediaType: String {
        switch self {
        case .text: "text/plain"
        case .page: "text/html"
        case .script: "text/javascript"
        case .patch: "application/merge-patch+json"
        case .importBody, .importLines, .exportLines: "application/x-ndjson"
        default: "application/json"
        }
    }

    var reference: String { "#/components/schemas/\(rawValue)" }

    var text: StaticString {
        switch self {
        case .object: #"{"type":"object"}"#
        case .list: #"{"type":"array"}"#
        case .text, .page, .script: #"{"type":"string"}"#
        case .importBody:
            #"{"type":"string","description":"each line is {\"key\":\"...\",\"item\":{...}}"}"#
        case .importLines:
            """
            {"type":"string","description":"a line for each line that failed, a line with the progress each second, \
            and last a line with \\"complete\\" and totals"}
            """
        case .exportLines:
            """
            {"type":"string","description":"a line for each item, with its key and version, and last a line with \
            \\"complete\\" and the number of items"}
            """
        case .item: #"{"type":"object","description":"any JSON object; it is stored byte for byte"}"#
        case .foundItem:
            """
            {"type":"object","required":["key","item"],\
            "properties":{"key":{"type":"string"},"item":{"type":["object","null"]}}}
            """
        case .savedItem:
            #"{"type":"object","required":["key"],"properties":{"key":{"type":"string"},"message":{"type":"string"}}}"#
        case .patch: #"{"type":"object","description":"members to replace; null removes a member (RFC 7396)"}"#
        case .increment:
            """
            {"type":"object","required":["pointer"],"properties":{"pointer":{"type":"string","minLength":1},\
            "by":{"type":"integer","format":"int64"},"initial":{"type":"integer","format":"int64"}}}
            """
        case .sum:
            """
            {"type":"object","required":["key","value"],"properties":{"key":{"type":"string"},\
            "value":{"type":["integer","null"],"format":"int64"}}}
            """
        case .items:
            """
            {"type":"object","required":["items","count"],"properties":{"items":{"type":"array",\
            "items":{"type":"object","required":["key"],"properties":{"key":{"type":"string"},\
            "item":{"type":"object"},"version":{"type":"string"},"time":{"type":"string"}}}},\
            "count":{"type":"integer"},"scanned":{"type":"integer"},"next":{"type":"string"}}}
            """
        case .deletedItems:
            """
            {"type":"object","required":["deleted"],\
            "properties":{"deleted":{"type":"integer"},"next":{"type":"string"}}}
            """
        case .newTable:
            #"{"type":"object","required":["name"],"properties":{"name":{"type":"string","maxLength":128}}}"#
        case .newNode:
            """
            {"type":"object","required":["node"],"properties":{"node":{"type":"string","maxLength":64},\
            "replace":{"type":"string","maxLength":64}}}
            """
        case .change:
            """
            {"type":"object","required":["name"],\
            "properties":{"name":{"type":"string"},"message":{"type":"string"}}}
            """
        case .table:
            """
            {"type":"object","required":["name","created_at","item_count"],"properties":{"name":{"type":"string"},\
            "created_at":{"type":"string"},"item_count":{"type":"integer"},"bytes":{"type":"integer"},\
            "tombstones":{"type":"integer"},"partitions":{"type":"integer"}}}
            """
        case .tables:
            """
            {"type":"object","required":["tables"],"properties":{"tables":{"type":"array",\
            "items":{"$ref":"#/components/schemas/Table"}}}}
            """
        case .count:
            """
            {"type":"object","required":["count","exact"],"properties":{"count":{"type":"integer"},\
            "exact":{"type":"boolean"},"next":{"type":"string"}}}
            """
        case .batch:
            """
            {"type":"object","required":["operations"],"properties":{"operations":{"type":"array","minItems":1,\
            "maxItems":1000,"items":{"type":"object","required":["op","key"],"properties":{\
            "op":{"enum":["get","put","delete"]},"key":{"type":"string"},"item":{"type":"object"},\
            "if_match":{"type":"string"},"if_none_match":{"type":"string"}}}}}}
            """
        case .batchResults:
            """
            {"type":"object","required":["results"],"properties":{"results":{"type":"array","items":{"type":"object",\
            "required":["key","status"],"properties":{"key":{"type":"string"},"status":{"type":"integer"},\
            "version":{"type":"string"},"item":{"type":"object"},"error":{"type":"string"},"code":{"type":"string"},\
            "etag":{"type":["string","null"]}}}}}}
            """
        case .readiness:
            """
            {"type":"object","required":["status","checks"],"properties":{"status":{"enum":["ready","not ready"]},\
            "checks":{"type":"object"},"error":{"type":"string"}}}
            """
        }
    }
}
