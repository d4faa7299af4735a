import Simulation

/// The options that determine a run, apart from its seed.
struct Variant {
    var fault: String?
    var situation: Situation?
    var pausesOffers = true

    /// The arguments of `simulate` that choose this variant.
    var arguments: [String] {
        var arguments: [String] = []
        if let fault { arguments += ["--fault", fault] }
        if let situation { arguments += ["--situation", situation.rawValue] }
        if !pausesOffers { arguments.append("--without-pauses") }
        return arguments
    }
}
