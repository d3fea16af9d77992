internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

extension ChapterDiff {
  /// Returns the comparison of one step, or of the whole chapter.
  func lines(for selectedStep: Step?, style: TextStyle) -> [String] {
    var lines: [String] = []
    let shown = steps.filter { selectedStep == nil || $0.step == selectedStep }
    if shown.contains(where: { $0.state == .differs }) || (selectedStep == nil && hasOtherEdits) {
      let (minus, plus) = (style.failure("-"), style.success("+"))
      let legend = "\(minus) \(style.path(chapter.statePath))   \(plus) \(chapter.solutionPath)"
      lines += style.wrapped(legend, indent: 0) + [""]
    }
    lines += shown.flatMap { self.lines(for: $0, isSingleStep: selectedStep != nil, style: style) }
    guard selectedStep == nil else { return lines }
    lines += inherited.flatMap { self.lines(for: $0, style: style) }
    for (name, code) in added {
      lines += style.wrapped("\(name.escapingControlCharacters): added", indent: 0).map(style.bold)
      lines += Self.render(LineDiff(from: code, to: []), style: style)
    }
    if hasUnbalancedBraces { return lines + ["Elsewhere: \(Self.unknownDescription)"] }
    if elsewhere.isEmpty { return lines + ["Elsewhere: same"] }
    return lines + [style.bold("Elsewhere: differs")] + Self.render(elsewhere, style: style)
  }

  private static let unknownDescription: String = "can't be compared until the braces match"

  private var hasOtherEdits: Bool {
    !elsewhere.isEmpty || !added.isEmpty
      || inherited.contains { !$0.edits.isEmpty || !$0.outdated.isEmpty }
  }

  private func lines(for file: CarriedFile, style: TextStyle) -> [String] {
    guard !notSent.contains(file.name) else { return ["\(file.name): not sent"] }
    let edits = file.edits
    var labels: [String] = []
    if !file.carriedSteps.isEmpty {
      labels.append("carried \(file.carriedSteps.map(\.description).joined(separator: ", "))")
    }
    if !file.outdated.isEmpty { labels.append("out of date") }
    if !edits.isEmpty {
      labels.append(file.diverged.isEmpty ? "edited here" : "out of date, or edited")
    }
    let heading = style.wrapped(
      "\(file.name): \(labels.isEmpty ? "same" : labels.joined(separator: "; "))", indent: 0)
    let changes = (file.outdated.map(\.diff) + [edits]).flatMap { Self.render($0, style: style) }
    return changes.isEmpty ? heading : heading.map(style.bold) + changes
  }

  private func lines(for diff: StepDiff, isSingleStep: Bool, style: TextStyle) -> [String] {
    let details: [String] = details(of: diff, isSingleStep: isSingleStep, style: style)
    let title: String = "\(diff.step.heading): \(Self.description(of: diff))"
    var heading: [String] = [details.isEmpty ? title : style.bold(title)]
    if let mark = mark(for: diff, style: style) { heading = style.fitted("\(heading[0]) \(mark)") }
    return details.isEmpty ? heading : heading + details + [""]
  }

  private static func description(of diff: StepDiff) -> String {
    switch diff.state {
    case .same: "same"
    case .noCode: "no code of its own"
    case .unimplemented: "not implemented yet"
    case .unknown: unknownDescription
    case .differs where diff.functions.contains(where: { $0.state == .callsTodo }):
      "differs, and still has a `todo`"
    case .differs: "differs"
    }
  }

  /// Returns a step's saved verdict, or nil if there's none or it would add nothing to the heading.
  private func mark(for diff: StepDiff, style: TextStyle) -> String? {
    guard let result = result(of: diff.step) else { return nil }
    let next: StepID = cause(of: result)
    switch result.status {
    case .passed:
      return style.success(result.unfinishedStep == nil ? "(✓ passes)" : "(✓ passes so far)")
    case .failed, .crashed, .timeout:
      return style.failure(next == diff.step.id ? "(✗ fails)" : "(✗ fails, see step \(next))")
    case .todo:
      guard diff.state != .unimplemented else { return nil }
      return style.dim(next == diff.step.id ? "(○ unfinished)" : "(○ blocked by step \(next))")
    }
  }

  /// Returns the code that goes below a step's heading.
  private func details(of diff: StepDiff, isSingleStep: Bool, style: TextStyle) -> [String] {
    let used: [Helper] = helpers.filter { $0.users.contains(diff.step) }
    guard isSingleStep else {
      guard diff.state == .differs else { return [] }
      return blamedFirst(diff.functions).flatMap {
        linesInChapter(for: $0, under: diff.step, style: style)
      } + used.flatMap { linesInChapter(for: $0, under: diff.step, style: style) }
    }
    switch diff.state {
    case .same, .noCode:
      return []
    case .unknown:
      return diff.functions.flatMap { Self.lines(for: $0, note: ", in the solution", style: style) }
    case .unimplemented, .differs:
      return blamedFirst(diff.functions).flatMap {
        Self.lines(for: $0, note: $0.missingNote, style: style)
      } + used.flatMap { Self.lines(for: $0, style: style) }
    }
  }

  /// Shows a function under one of the steps that share it, and refers to that from the others.
  private func linesInChapter(for function: FunctionDiff, under step: Step, style: TextStyle)
    -> [String]
  {
    var sharers: [Step] = []
    // The last step's version has the earlier steps' lines too.
    var latest: FunctionDiff = function
    for other in steps where other.state == .differs {
      guard let version = other.functions.first(where: { $0.key == function.key }) else { continue }
      sharers.append(other.step)
      latest = version
    }
    let home: Step = home(among: sharers)
    guard home == step else {
      return style.wrapped("See step \(home.number) for \(function.name).", indent: 2)
    }
    var note: String = latest.missingNote
    let others: [StepID] = sharers.filter { $0 != step }.map(\.id)
    if !others.isEmpty { note += ", shared with \(others.joined(conjunction: "and"))" }
    return Self.lines(for: latest, note: note, style: style)
  }

  /// Shows a helper under one of the steps that use it, and refers to that from any that's blamed.
  private func linesInChapter(for helper: Helper, under step: Step, style: TextStyle) -> [String] {
    let differing: [Step] = steps.filter { $0.state == .differs }.map(\.step)
    let home: Step = home(among: differing.filter(helper.users.contains))
    if home == step { return Self.lines(for: helper, style: style) }
    guard isBlamed(step) else { return [] }
    let reference: String = "See step \(home.number) for \(helper.title)."
    return style.wrapped(reference.escapingControlCharacters, indent: 2)
  }

  /// Returns the step under which to show the code that some steps share.
  private func home(among sharers: [Step]) -> Step { sharers.first(where: isBlamed) ?? sharers[0] }

  private func blamedFirst(_ functions: [FunctionDiff]) -> [FunctionDiff] {
    functions.filter { blamedKeys.contains($0.key) }
      + functions.filter { !blamedKeys.contains($0.key) }
  }

  private func isBlamed(_ step: Step) -> Bool {
    grade.contains { $0.isFailure && cause(of: $0) == step.id }
  }

  private static func lines(for function: FunctionDiff, note: String, style: TextStyle) -> [String]
  {
    style.wrapped(function.name + note, indent: 2)
      + render(function.diff, context: 100, style: style)
  }

  private static func lines(for helper: Helper, style: TextStyle) -> [String] {
    let heading: String = "\(helper.title), your helper (\(helper.location))"
    return style.wrapped(heading.escapingControlCharacters, indent: 2)
      + render(LineDiff(from: helper.lines, to: []), style: style)
  }

  private static func render(_ diff: LineDiff, context: Int = 2, style: TextStyle) -> [String] {
    let lines = diff.reindented.lines(context: context)
    let margin =
      lines.filter { !$0.text.isEmpty && $0.text != "…" }
      .map { $0.text.prefix { $0 == " " }.count }.min() ?? 0
    return lines.flatMap { sign, text -> [String] in
      let code = text == "…" ? text : String(text.dropFirst(margin))
      let inert = code.split(separator: "\t", omittingEmptySubsequences: false)
        .map { String($0).escapingControlCharacters }.joined(separator: "\t")
      let wrapped = wrap(inert, sign: "\(sign)", style: style)
      return wrapped.map { sign == "-" ? style.failure($0) : sign == "+" ? style.success($0) : $0 }
    }
  }

  /// Breaks a long line at spaces. Each further row repeats the sign, and starts with "↳".
  private static func wrap(_ code: String, sign: String, style: TextStyle) -> [String] {
    var rows: [String] = []
    var prefix: String = "    \(sign) "
    var rest: Substring = code[...]
    var room: Int { max(1, style.width - prefix.count) }
    while !rest.dropFirst(room).isEmpty {
      let row: Substring = rest.prefix(room + 1)
      // Only a word that's too long for a row of its own is split.
      let space: String.Index? = row.drop { $0 == " " }.lastIndex(of: " ")
      let end: String.Index = space ?? row.index(before: row.endIndex)
      rows.append(prefix + rest[..<end])
      rest = rest[end...].drop { $0 == " " }
      prefix = "    \(sign)   ↳ "
      if rest.isEmpty { return rows }
    }
    return rows + [prefix + rest]
  }
}

extension FunctionDiff {
  fileprivate var missingNote: String { isMissing ? " (missing from your file)" : "" }
}
