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
    let versions = region.steps.dropFirst(earlier.count).map(region.lines)
    let isSame = versions.contains { function?.hasBody($0) == true }
    diff = LineDiff(from: body, to: isSame ? body : Self.closest(to: body, among: versions))
  }

  /// Returns the earliest of the versions that share the most lines with `body`.
  private static func closest(to body: [String], among versions: [[String]]) -> [String] {
    let lines = Set(body.map(\.trimmed).filter { $0.contains(where: \.isLetter) })
    let counts = versions.map { lines.intersection($0.map(\.trimmed)).count }
    return zip(versions, counts).first { $1 == counts.max() }?.0 ?? []
  }
}
