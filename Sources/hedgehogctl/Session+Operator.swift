internal import Authentication
internal import HTTPClient

// The requests with which an operator's commands learn about the cluster. The cluster secret is enough for them.
extension Session {
    func clusterStatus(secret: ClusterSecret?) throws -> ClusterStatus {
        try ClusterStatus(decodingJSON: answer(to: Call.clusterStatus.signed(with: secret)).body)
    }

    func tables(secret: ClusterSecret?) throws -> [TableList.Entry] {
        try TableList(decodingJSON: answer(to: Call.listTables.signed(with: secret)).body).tables
    }
}
