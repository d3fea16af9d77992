package import Contracts
internal import Lab

extension SearchStory {
  /// More than this takes more memory than a child may have.
  private static var mostSituations: Int { 400_000 }

  /// Searches clusters of a `State` from all these starts; false where something is wrong.
  package func search<Scenario: ClusterScenario, State: RaftServer>(
    _: Scenario.Type, on _: State.Type, _ starts: [SearchStart],
    rules: SearchRules<State>, tell: (String) -> Void
  ) throws -> Bool {
    let runs = starts.map { SearchRun<Scenario, State>(start: $0, rules: rules) }
    let begun = clock()
    var total = 0
    for (index, run) in runs.enumerated() {
      let left = seconds - (clock() - begun)
      let end = clock() + left / Double(runs.count - index)
      let result = try run.result(situations: Self.mostSituations, depth: depth ?? .max) {
        [clock] in clock() < end
      }
      total += result.situations
      tell(line(for: run.start, result.situations, result.depth, isComplete: result.isComplete))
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

  private func line(
    for start: SearchStart, _ situations: Int, _ depth: Int, isComplete: Bool
  ) -> String {
    let name = start.name.padded(to: 38)
    let count = "\(situations) situations".padded(to: 20)
    return "  \(name) \(count) "
      + (isComplete ? "all there are" : "all within \(depth) steps")
  }
}
