package import Grading
internal import Platform
internal import Simulator

extension ResultFormatter {
  /// Returns as much of a failure as fits. Every command cuts a failure here.
  ///
  /// The history goes first, starting with its oldest events. The step, the start of what happened,
  /// and the expected and actual values stay, even if that doesn't fit.
  ///
  /// - Parameter pointer: The sentence that says where to find whatever is left out, unless the
  ///   caller says that itself.
  package static func lines(
    for failure: StepResult, style: TextStyle, pointer: String?, fitting fits: ([String]) -> Bool
  ) -> [String] {
    let whole: [String] = lines(for: failure, style: style)
    if fits(whole) { return whole }
    if let screen = PuzzleScreen(failure, style: style) { return screen.lines(fitting: fits) }
    var failure: StepResult = failure.withoutTrace
    let ending: [String] = pointer.map { style.wrapped($0, indent: 9).map(style.dim) } ?? []
    let withoutTrace: [String] = lines(for: failure, style: style) + ending
    if fits(withoutTrace) { return withoutTrace }

    failure.warnings = []
    let places: [String] = location(of: failure, style: style)
    // No screen has room for a hundred facts.
    let facts: [Fact] = failure.violation?.facts.suffix(100) ?? []
    for dropped in 0...facts.count {
      failure.violation?.facts = Array(facts.dropFirst(dropped))
      let lines: [String] = description(ofFailure: failure, style: style) + places + ending
      if fits(lines) { return lines }
    }
    var essentials = Essentials(of: failure, style: style, ending: ending)
    while !fits(essentials.lines), essentials.shorten() {}
    return essentials.lines
  }

  /// Returns a failure's step, what happened, the rule, the values and the place.
  package static func essentials(of failure: StepResult, style: TextStyle) -> [String] {
    if let screen = PuzzleScreen(failure, style: style) { return screen.essentials }
    var failure: StepResult = failure
    failure.violation?.facts = []
    return Essentials(of: failure, style: style, ending: []).lines
  }
}

extension StepResult {
  /// This result without its table of events or its diagram.
  package var withoutTrace: StepResult {
    var result: StepResult = self
    result.violation?.trace = []
    result.violation?.diagram = nil
    return result
  }
}

/// The parts of a failure that are left once its history is gone.
private struct Essentials {
  /// A value that's longer than this gives way before the rule does.
  private static let usualValueLength: Int = 2

  private let headline: [String]
  private var summary: [String] = []
  private var rule: [String] = []
  private var detail: [String] = []
  /// The lines of the expected value, and those of the actual one.
  private var values: [[String]] = []
  private var place: [String]
  private var ending: [String]
  private let style: TextStyle

  var lines: [String] { headline + summary + rule + detail + values.joined() + place + ending }

  init(of failure: StepResult, style: TextStyle, ending: [String]) {
    self.style = style
    self.ending = ending
    headline = style.fitted(ResultFormatter.headline(for: failure, style: style))
    place = ResultFormatter.location(of: failure, style: style, listsOthers: false)
    guard let violation = failure.violation else { return }
    summary = style.wrapped(violation.summary, indent: 9)
    rule = ResultFormatter.rule(of: violation, for: failure, style: style)
    detail = ResultFormatter.detail(of: violation, style: style)
    values = ResultFormatter.facts(of: violation, style: style)
  }

  /// Removes the least important part, and returns false if there's nothing left to remove.
  mutating func shorten() -> Bool {
    if shortenValue(longerThan: Self.usualValueLength) { return true }
    if !detail.isEmpty {
      // The detail is about the value that's wrong, so it takes the rule's place.
      rule = detail
      detail = []
    } else if summary.count > 1 {
      // The rule is worth more than the end of a sentence that the values mostly repeat.
      summary = withoutLastLine(summary)
    } else if !rule.isEmpty {
      rule = []
    } else if !ending.isEmpty {
      ending = []
    } else if !place.isEmpty {
      place = []
    } else {
      return false
    }
    return true
  }

  private mutating func shortenValue(longerThan length: Int) -> Bool {
    guard let longest = values.indices.max(by: { values[$0].count < values[$1].count }),
      values[longest].count > length
    else { return false }
    values[longest] = withoutLastLine(values[longest])
    return true
  }

  private func withoutLastLine(_ lines: [String]) -> [String] {
    var lines: [String] = lines.dropLast()
    var last: String = lines.removeLast()
    if last.displayWidth + 2 > style.width, let space = last.lastIndex(of: " ") {
      last = String(last[..<space])
    }
    return lines + [last + " …"]
  }
}
