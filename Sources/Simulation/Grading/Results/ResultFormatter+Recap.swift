internal import Platform
internal import Simulator

extension ResultFormatter {
  /// Returns as much of a failure as fits, for the end of a report that has shown all of it.
  ///
  /// The step, what happened, the rule, and where to look always stay.
  package static func recap(
    of failure: StepResult, style: TextStyle, fitting fits: ([String]) -> Bool
  )
    -> [String]
  {
    var failure: StepResult = failure
    failure.violation?.trace = []
    failure.violation?.diagram = nil
    let pointer: [String] = [style.dim("         Scroll up for the whole failure.")]
    let withoutTrace: [String] = lines(for: failure, style: style) + pointer
    if fits(withoutTrace) { return withoutTrace }

    failure.warnings = []
    var places: [String] = location(of: failure, style: style)
    var recap: [String] { description(ofFailure: failure, style: style) + places + pointer }
    // The last facts are the closest to the failure. No screen has room for a hundred.
    let facts: [Fact] = failure.violation?.facts.suffix(100) ?? []
    for dropped in 0...facts.count {
      failure.violation?.facts = Array(facts.dropFirst(dropped))
      if fits(recap) { return recap }
    }
    places = location(of: failure, style: style, listsOthers: false)
    if fits(recap) { return recap }
    // The values come last in a description, so they're what gets cut.
    var start: [String] = description(ofFailure: failure, style: style)
    while start.count > 1, !fits(start + places + pointer) { start.removeLast() }
    return start + places + pointer
  }
}
