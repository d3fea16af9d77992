internal import Contracts
package import Lab
internal import Simulator

// What a search found, for `check` and for `search`.

extension ClusterSearch {
  /// The finding for a breach, with the shortest way to it.
  func finding(_ breach: Counterexample, of promises: Promises) -> Finding {
    let rule = promises.rule(for: breach.broken)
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

  private var command: String { "swift run workbook search \(chapter)" }

  /// Every step of the way, as a diagram.
  func diagram(of breach: Counterexample, width: Int) -> [String] {
    Diagram(trace(of: breach)).lines(width: width) + ["", Diagram.legend]
  }

  private func trace(of breach: Counterexample) -> Trace {
    Trace(
      header: Trace.Header(
        chapter: chapter, servers: start.servers, seed: nil, scenario: start.name,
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
        let run = ClusterSearch(chapter: Scenario.chapter, start: start, rules: rules)
        let result = try run.result(situations: situations)
        if let breach = result.breach { throw run.finding(breach, of: Scenario.promises) }
      }
      return nil
    }
  }

  /// Searches from all these starts, which share the time; false where something is wrong.
  package static func search(
    _ starts: [SearchStart], rules: SearchRules<Server>, _ options: RunOptions,
    clock: @escaping @Sendable () -> Int64, tell: (String) -> Void
  ) throws -> Bool {
    // More than this takes more memory than a child may have.
    let mostSituations = 400_000
    let (depth, width) = (options.number("depth", or: Int.max), options.width)
    let deadline = clock() + options.number("seconds", or: 20) * 1_000_000_000
    var total = 0
    for (index, start) in starts.enumerated() {
      let run = ClusterSearch(chapter: Scenario.chapter, start: start, rules: rules)
      let now = clock()
      let end = now + (deadline - now) / Int64(starts.count - index)
      let result = try run.result(situations: mostSituations, depth: depth) {
        clock() < end
      }
      total += result.situations
      let count = "\(result.situations) situations".padded(to: 20)
      let reach = result.isComplete ? "all there are" : "all within \(result.depth) steps"
      tell("  \(start.name.padded(to: 38)) \(count) \(reach)")
      guard let breach = result.breach else { continue }
      let style = Style(width: width, isColoured: false)
      for line in [""] + run.diagram(of: breach, width: width) + [""]
        + style.wrapped(breach.broken.sentence, indent: 0)
        + style.wrapped(
          "This takes \(breach.steps) steps, and there is no way in fewer.", indent: 0)
      {
        tell(line)
      }
      return false
    }
    tell("")
    tell("\(total) situations, and nothing that must not happen.")
    return true
  }
}
