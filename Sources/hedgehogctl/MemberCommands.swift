internal import ArgumentParser

struct AddNodeCommand: ShowingCommand {
    typealias Answer = Confirmation
    static let configuration = CommandConfiguration(
        commandName: "add-node", abstract: "Add a node to the running cluster.",
        discussion: """
            First start the new node with an empty data directory, --bootstrap-expect 0 and the address of a member as \
            --seed-nodes. It copies its share of the items while the cluster serves its clients, and then replaces \
            other replicas. `hedgehogctl cluster-status` shows the progress. All members have to be up, except one \
            that the new node replaces.
            """)

    @OptionGroup var place: NodePlace
    @Option(help: "The id of a member that the new node replaces. It may have failed for good.") var replace: String?
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var admin: AdminOptions
    @OptionGroup var server: ServerOptions

    func call() throws -> Call { Call.addNode(place.node, replacing: replace).signed(with: try admin.secret()) }

    func run() throws {
        try show { _ in
            guard let replace else { return }
            try confirmation.ask(for: replace) { "this removes \(printable(replace)) from the cluster" }
        }
    }
}

struct RemoveNodeCommand: ShowingCommand {
    typealias Answer = Confirmation
    static let configuration = CommandConfiguration(
        commandName: "remove-node", abstract: "Remove a member from the running cluster.",
        discussion: """
            The other members copy its items first. Stop the node when `hedgehogctl cluster-status` on another member \
            no longer lists it.

            A member that is down for good can be removed, too, if all others are up. They copy its items from each \
            other. No strong write is lost, but eventual writes that only this member had are. Do not start it again.
            """)

    @OptionGroup var place: NodePlace
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var admin: AdminOptions
    @OptionGroup var server: ServerOptions

    func call() throws -> Call { Call.removeNode(place.node).signed(with: try admin.secret()) }

    func run() throws {
        try show { _ in
            try confirmation.ask(for: place.node) { "this moves all items of \(printable(place.node)) to other nodes" }
        }
    }
}

struct CancelChangeCommand: ShowingCommand {
    typealias Answer = Confirmation
    static let configuration = CommandConfiguration(
        commandName: "cancel-change", abstract: "Undo the change of the members that is under way.",
        discussion: """
            For example, because a node that is being added has failed. The cluster has its former members \
            afterwards. A node that was being added needs an empty data directory before it can be added again.
            """)

    @OptionGroup var admin: AdminOptions
    @OptionGroup var server: ServerOptions

    func call() throws -> Call { Call.cancelChange.signed(with: try admin.secret()) }
}
