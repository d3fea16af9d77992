internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// A change to the solution, written as a diff:
///
///       guard term > currentTerm else { return }
///     - votedFor = nil
///     + votedFor = id
///     …
///     - role = .follower
///
/// Matching ignores indentation, blank lines and the solution's comments.
struct Patch: Hashable, Sendable {
  /// Consecutive lines of the solution, and their replacement.
  struct Hunk: Hashable, Sendable {
    let oldLines, newLines: [String]
    let position: SourcePosition
  }

  /// The function to change. May be nil if the old lines are unique in the chapter's files.
  let function: String?
  /// The sections between "…" lines. A single hunk with no old lines replaces the whole body.
  let hunks: [Hunk]

  /// Parses a diff whose first line is at `position`.
  init(_ lines: [String], function: String?, position: SourcePosition) throws(CatalogError) {
    self.function = function
    hunks = try lines.split { $0.trimmed == "…" }.map { section throws(CatalogError) in
      let start = SourcePosition(file: position.file, line: position.line + section.startIndex)
      return try Hunk(section, position: start)
    }
    guard hunks.contains(where: { $0.oldLines != $0.newLines }) else {
      throw position.error("this diff changes nothing")
    }
    let replacesBody = function != nil && hunks.count == 1
    if let insertion = hunks.first(where: { $0.oldLines.isEmpty }), !replacesBody {
      throw insertion.position.error(
        "add a context line, or name the function to replace its whole body")
    }
  }

  func lines(patching source: SourceFile) throws(CatalogError) -> [String] {
    guard let function else { return try patched(source.lines) }
    guard !source.isAmbiguous(function) else {
      throw hunks[0].position.error("\(function) is ambiguous: add its argument labels")
    }
    guard let found = source.find(function) else {
      throw hunks[0].position.error("the solution has no function \(function)")
    }
    let replacesBody = hunks[0].oldLines.isEmpty
    let body =
      replacesBody ? hunks[0].newLines.map { "    " + $0 } : try patched(source.body(of: found))
    return source.replacingBodies([(found, body)]).components(separatedBy: "\n")
  }

  private func patched(_ lines: [String]) throws(CatalogError) -> [String] {
    var replacements = lines.map { [$0] }
    for hunk in hunks {
      let range = try hunk.range(in: lines)
      let indent = lines[range.lowerBound].prefix { $0 == " " }
        .dropLast(hunk.oldLines[0].prefix { $0 == " " }.count)
      for index in range { replacements[index] = [] }
      replacements[range.lowerBound] = hunk.newLines.map { indent + $0 }
    }
    return replacements.flatMap { $0 }
  }
}

extension Patch.Hunk {
  fileprivate init(_ diff: some Sequence<String>, position: SourcePosition) throws(CatalogError) {
    let lines = diff.filter { !$0.trimmed.isEmpty }
    guard lines.allSatisfy({ [" ", "-", "+"].contains($0.prefix(1)) }) else {
      throw position.error("each line of a diff must begin with '-', '+' or a space")
    }
    let margin = lines.map { $0.dropFirst().prefix { $0 == " " }.count }.min() ?? 0
    func text(without sign: Character) -> [String] {
      lines.filter { $0.first != sign }.map { String($0.dropFirst(1 + margin)) }
    }
    (oldLines, newLines) = (text(without: "+"), text(without: "-"))
    self.position = position
  }

  /// Returns the range of the old lines, including any comments between them.
  fileprivate func range(in lines: [String]) throws(CatalogError) -> ClosedRange<Int> {
    let code = lines.enumerated().map { (index: $0.offset, text: $0.element.trimmed) }
      .filter { !$0.text.isEmpty && !$0.text.hasPrefix("//") }
    let pattern = oldLines.map(\.trimmed)
    let matches = code.indices.filter { code[$0...].starts(with: pattern) { $0.text == $1 } }
    guard !matches.isEmpty else { throw position.error("these lines aren't in the solution") }
    guard matches.count == 1 else {
      throw position.error(
        "these lines occur \(matches.count) times in the solution: name the function after "
          + "```diff, or add a context line")
    }
    return code[matches[0]].index...code[matches[0] + pattern.count - 1].index
  }
}
