internal import Backups
internal import Cluster

/// The agent of an archive, with a folder and a remote in memory. It notes what each of its points must restore.
final class PlainAgent {
    let cluster: PlainCluster
    let folder: MemoryFolder = MemoryFolder()
    let remote: MemoryRemote?
    /// The options of the next point or thinning.
    var spans: ArchiveRetention.Spans = ArchiveRetention.Spans()
    var intervalMilliseconds: UInt64 = 3_600_000
    var expected: [UInt64: SavedContent] = [:]
    private(set) var warnings: [String] = []
    /// The numbers of the points that thinning has reported as removed.
    private(set) var removed: [UInt64] = []
    private(set) var keeper: ArchiveKeeper
    private(set) var maker: PointMaker

    init(_ cluster: PlainCluster, bucket: MemoryFolder? = nil) throws {
        self.cluster = cluster
        remote = bucket.map { [folder] in MemoryRemote($0, of: folder) }
        keeper = ArchiveKeeper(folder, remote: remote)
        maker = try PointMaker(folder)
    }

    var index: ArchiveIndex { ArchiveIndex(folder.files()) }

    /// Begins as a new process does, with a folder and a remote that work.
    func start(usingRemote: Bool = true) throws {
        folder.changesLeft = nil
        remote?.filesLeft = nil
        keeper = ArchiveKeeper(folder, remote: usingRemote ? remote : nil)
        keeper.warn = { [weak self] in self?.warnings.append($0) }
        keeper.onRemoved = { [weak self] in self?.removed += $0.map(\.number) }
        try keeper.open()
        maker = try PointMaker(folder)
    }

    @discardableResult
    func makePoint(afterMinutes minutes: UInt64 = 1) throws -> PointMaker.Point {
        cluster.nowMilliseconds += minutes * 60_000
        maker.intervalMilliseconds = intervalMilliseconds
        maker.changeRetention(by: spans)
        let point = try maker.make(from: cluster)
        expected[point.link.point] = cluster.content
        return point
    }

    /// Uploads and thins. The agent's clock shows the cluster's time, unless another is given.
    func store(ownMilliseconds: UInt64? = nil) throws {
        try keeper.upload()
        let own = ownMilliseconds ?? cluster.nowMilliseconds
        guard ArchiveKeeper.clockProblem(of: cluster.outline, ownMilliseconds: own) == nil else { return }
        maker.changeRetention(by: spans)
        try keeper.thin(by: maker.state)
    }

    /// Returns why one of the points in a folder does not restore what it must; nil if all do.
    func problem(in place: MemoryFolder, among isChecked: (ArchiveLink) -> Bool = { _ in true }) -> String? {
        for link in ArchiveIndex(place.files()).points where isChecked(link) {
            do {
                let content = try SavedContent(of: link, in: place)
                let wanted = expected[link.point] ?? SavedContent()
                if content != wanted { return "point \(link.number): \(content.difference(from: wanted))" }
            } catch {
                return "point \(link.number): \(error)"
            }
        }
        return nil
    }
}
