package import Cluster

// Requests of tests that judge the answers of the coordinator itself.
extension ClusterNode {
    package func put(
        _ value: [UInt8], table: TableState, key: ItemKey, consistency: Consistency, trace: RequestTrace,
        completion: @escaping (Coordinator.WriteAnswer) -> Void
    ) {
        coordinator.put(value, key, in: table, consistency, trace: trace, completion: completion)
    }

    package func delete(
        table: TableState, key: ItemKey, consistency: Consistency, trace: RequestTrace,
        completion: @escaping (Coordinator.WriteAnswer) -> Void
    ) {
        coordinator.delete(key, in: table, consistency, trace: trace, completion: completion)
    }

    package func put(
        _ items: [(key: ItemKey, value: [UInt8])], table: TableState, consistency: Consistency, trace: RequestTrace,
        completion: @escaping (Int, Coordinator.WriteAnswer) -> Void
    ) {
        let items = items.map { Coordinator.NewItem($0.key, $0.value) }
        coordinator.put(items, in: table, consistency, trace: trace, completion: completion)
    }

    package func change(
        _ change: ItemChange, table: TableState, key: ItemKey, trace: RequestTrace,
        completion: @escaping (Coordinator.ChangeAnswer) -> Void
    ) {
        coordinator.change(key, in: table, change, trace: trace, completion: completion)
    }

    package func get(
        table: TableState, key: ItemKey, consistency: Consistency, trace: RequestTrace,
        completion: @escaping (Coordinator.ReadAnswer) -> Void
    ) -> Coordinator.ReadAnswer? {
        coordinator.get(key, in: table, consistency, trace: trace, completion: completion)
    }

    package func createTable(
        _ name: TableName, trace: RequestTrace, completion: @escaping (Coordinator.TableAnswer) -> Void
    ) {
        coordinator.createTable(name, trace: trace, completion: completion)
    }

    package func deleteTable(
        _ name: TableName, trace: RequestTrace, completion: @escaping (Coordinator.TableAnswer) -> Void
    ) {
        coordinator.deleteTable(name, trace: trace, completion: completion)
    }

    package func deleteTableIfEmpty(
        _ table: TableState, trace: RequestTrace, completion: @escaping (Coordinator.EmptyTableAnswer) -> Void
    ) {
        coordinator.deleteTableIfEmpty(table, trace: trace, completion: completion)
    }

    package func page(
        _ request: PageRequest, trace: RequestTrace, completion: @escaping (Coordinator.PageAnswer) -> Void
    ) {
        coordinator.page(request, trace: trace, completion: completion)
    }

    package func count(
        _ table: TableState, trace: RequestTrace, completion: @escaping (Coordinator.CountAnswer) -> Void
    ) {
        coordinator.count(table, trace: trace, completion: completion)
    }

    package func liveCounts(
        _ table: TableState, trace: RequestTrace, completion: @escaping (Coordinator.LiveCounts) -> Void
    ) {
        coordinator.liveCounts(table, trace: trace, completion: completion)
    }
}
