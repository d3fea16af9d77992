package import Contracts
package import Lab
internal import Simulator

extension ClusterScenario {
  /// Plays the scenario that the options name on clusters of a `Server`, to show it.
  package static func shown<Server: RaftServer>(
    on _: Server.Type, _ options: RunOptions
  ) throws -> ShownRun? {
    let servers = options.number("servers", or: 3)
    guard let scenario = Self(rawValue: options["faults"] ?? "none"),
      scenario.sizes.contains(servers)
    else { return nil }
    let run = ScenarioRun(
      scenario, members: Array(repeating: .server(Server.self), count: servers),
      seed: options.number("seed", or: 1),
      keeping: options["keep"].flatMap(KeptFaults.init),
      losing: options["lose"].flatMap(LostMessages.init),
      byHand: options["by-hand"].flatMap { HandMadeFaults($0, servers: servers) })
    let told = try run.told()
    return .cluster(
      options["as"] == "diagram"
        ? told.diagram(width: options.width) : told.story(width: options.width),
      told.trace, told.clients)
  }
}
