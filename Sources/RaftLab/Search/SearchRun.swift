internal import Contracts
package import Lab
internal import Simulator

/// A search from one start, to judge or to show.
struct SearchRun<Scenario: ClusterScenario, Server: RaftServer>: Sendable {
  let start: SearchStart
  let rules: SearchRules<Server>

  func result(
    situations: Int, depth: Int = .max, while mayGoOn: @escaping @Sendable () -> Bool = { true }
  ) throws -> ClusterSearch<Server>.Result {
    let search = ClusterSearch<Server>(
      servers: start.servers, from: start.disks, rules: rules,
      bounds: .init(
        timeouts: start.timeouts, commands: start.commands, restarts: start.restarts,
        depth: depth, situations: situations))
    let simulation = Simulation(schedule: .inOrder, limits: Limits(steps: .max, watchdog: 1))
    let result = try simulation.run { _ in await search.run(while: mayGoOn) }
    if let leak = simulation.leaks.first { throw leak }
    return result
  }

  /// The finding for a breach, with the shortest way to it.
  func finding(_ breach: ClusterSearch<Server>.Breach) -> Finding {
    let rule = Scenario.promises.rule(for: breach.broken)
    var trace = trace(of: breach)
    trace.fail(rule.id, breach.broken.sentence, at: breach.broken.time)
    var finding = Finding(
      rule, breach.broken.sentence,
      facts: [Fact("found by", "search, \(start.name): in \(breach.steps) steps, and not in fewer")]
    )
    finding.diagram = Diagram(trace).end(10)
    finding.recording = trace
    finding.replay = command
    return finding
  }

  private var command: String { "swift run workbook search \(Scenario.chapter)" }

  /// Every step of the way, as a diagram.
  func diagram(of breach: ClusterSearch<Server>.Breach, width: Int) -> [String] {
    Diagram(trace(of: breach)).lines(width: width) + ["", Diagram.legend]
  }

  private func trace(of breach: ClusterSearch<Server>.Breach) -> Trace {
    Trace(
      header: Trace.Header(
        chapter: Scenario.chapter, servers: start.servers, seed: nil, scenario: start.name,
        command: command), events: breach.events)
  }
}

extension ClusterGrader {
  /// A slice of a search: the same every time, so bounded by situations and not by time.
  package static func searched(
    _ starts: [SearchStart], rules: SearchRules<Server>, situations: Int
  ) -> Check {
    Check(Scenario.promises.safe, calling: "The cluster (searched)") {
      for start in starts {
        let run = SearchRun<Scenario, Server>(start: start, rules: rules)
        if let breach = try run.result(situations: situations).breach { throw run.finding(breach) }
      }
      return nil
    }
  }
}
