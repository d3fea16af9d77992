internal import Feedback
internal import Platform
internal import SwiftSource

/// A comparison of one of the learner's functions with the solution as of one step.
struct FunctionDiff {
  let name: String
  /// Identifies the function, even among its overloads.
  let key: String
  let diff: LineDiff
  let isMissing: Bool
  /// Whether the function belongs to an earlier step.
  let isRevisited: Bool
  /// The state of this step's part of the function, or nil if the function is missing.
  let state: ImplementationState?

  init(
    _ region: ReferenceSolution.Region, asOf step: String, function: SourceFile.Function?,
    in file: SourceFile
  ) {
    name = region.function
    key = region.declaration.key
    isRevisited = region.step != step
    // With a changed signature, only the name is left to go by.
    let found = function.map(file.body) ?? file.body(of: name)
    isMissing = found == nil
    let comments = region.comments.map(\.trimmed)
    let body = (found ?? []).filter {
      !$0.trimmed.hasPrefix("// TODO:") && !comments.contains($0.trimmed)
    }
    let earlier = region.steps.prefix { $0 != step }.map(region.lines)
    if let function {
      state = earlier.contains(where: function.hasBody) ? .unwritten : region.state(of: function)
    } else {
      state = isMissing ? nil : .written
    }
    // The learner may have extended the function already, so a later version can be a better match.
    let whole: [[String]] = region.steps.dropFirst(earlier.count).map(region.lines)
    let versions: [[String]] = whole.map {
      Self.omittingOptionalCode(from: $0, unlessIn: body, step: step)
    }
    let isSame = (whole + versions).contains { function?.hasBody($0) == true }
    diff = LineDiff(from: body, to: isSame ? body : Self.closest(to: body, among: versions))
  }

  /// Removes each optional passage that shares no line with the learner's `body`.
  ///
  /// A passage runs from a comment that starts with "Optional" through the next `if` statement. One
  /// that names a step of this chapter is kept, since earlier steps have versions without it.
  private static func omittingOptionalCode(
    from lines: [String], unlessIn body: [String], step: String
  ) -> [String] {
    let ownStep: String = "(\(step.prefix { $0 != "." })."
    let written: Set<String> = Set(body.map(\.trimmed))
    var kept: [String] = []
    var rest: ArraySlice<String> = lines[...]
    while let line = rest.first {
      guard line.trimmed.hasPrefix("// Optional"), !line.contains(ownStep),
        let end = endOfFirstIf(in: rest)
      else {
        kept.append(rest.removeFirst())
        continue
      }
      let passage: ArraySlice<String> = rest[...end]
      // Its later lines, such as a call to `sync`, may well appear in required code too.
      let opening: [String] = passage.map(\.trimmed).filter { !$0.hasPrefix("//") }
      if opening.prefix(2).contains(where: written.contains) { kept += passage }
      rest = rest[(end + 1)...]
    }
    return kept
  }

  /// Returns the index of the last line of the first `if` statement.
  private static func endOfFirstIf(in lines: ArraySlice<String>) -> Int? {
    guard let start = lines.firstIndex(where: { $0.trimmed.hasPrefix("if ") }) else { return nil }
    if lines[start].hasSuffix("}") { return start }
    return lines[start...].firstIndex(of: lines[start].prefix { $0 == " " } + "}")
  }

  /// Returns the earliest of the versions that share the most lines with `body`.
  private static func closest(to body: [String], among versions: [[String]]) -> [String] {
    let lines = Set(body.map(\.trimmed).filter { $0.contains(where: \.isLetter) })
    let counts = versions.map { lines.intersection($0.map(\.trimmed)).count }
    return zip(versions, counts).first { $1 == counts.max() }?.0 ?? []
  }
}
