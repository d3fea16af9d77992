internal import CLI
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
/// Only code is compared: indentation, empty lines and the solution's comments do not count.
struct Patch: Hashable, Sendable {
  /// Lines that stand one after another in the solution, and what becomes of them.
  struct Hunk: Hashable, Sendable {
    let old: [String]
    let new: [String]
    /// Where it stands in the Markdown.
    let position: SourcePosition
  }

  /// The function that it changes; nil where its lines stand only once in the chapter's files.
  let function: String?
  /// What stands between the lines "…". A single part without old lines is a whole new body.
  let hunks: [Hunk]

  /// - Parameter place: where `lines` begin.
  init(_ lines: [String], in function: String?, at place: SourcePosition) throws(CatalogError) {
    self.function = function
    var parts: [Hunk] = []
    for part in lines.split(whereSeparator: { $0.trimmed == "…" }) {
      parts.append(
        try Hunk(part, at: SourcePosition(file: place.file, line: place.line + part.startIndex)))
    }
    self.hunks = parts
    guard parts.contains(where: { $0.old != $0.new }) else {
      throw CatalogError(position: place, problem: "this diff changes nothing")
    }
    let isBody = function != nil && parts.count == 1
    if let added = parts.first(where: { $0.old.isEmpty }), !isBody {
      throw CatalogError(
        position: added.position,
        problem: "show a line beside the new ones, or, for a whole body, name its function")
    }
  }

  func apply(to source: inout SourceFile) throws(CatalogError) {
    guard let function else {
      source = SourceFile(try patched(source.lines).joined(separator: "\n"))
      return
    }
    guard !source.isAmbiguous(function) else {
      throw CatalogError(
        position: hunks[0].position,
        problem: "there are several functions \(function): say which, with its labels")
    }
    guard let body = source.body(of: function) else {
      throw CatalogError(
        position: hunks[0].position, problem: "the solution has no function \(function)")
    }
    let isBody = hunks[0].old.isEmpty
    _ = source.replaceBody(
      of: function, with: isBody ? hunks[0].new.map { "    " + $0 } : try patched(body))
  }

  private func patched(_ lines: [String]) throws(CatalogError) -> [String] {
    var changed = lines.map { [$0] }
    for part in hunks {
      let range = try part.range(in: lines)
      let indent = lines[range.lowerBound].prefix { $0 == " " }
        .dropLast(part.old[0].prefix { $0 == " " }.count)
      for index in range { changed[index] = [] }
      changed[range.lowerBound] = part.new.map { indent + $0 }
    }
    return changed.flatMap { $0 }
  }
}

extension Patch.Hunk {
  fileprivate init(_ diff: some Sequence<String>, at place: SourcePosition) throws(CatalogError) {
    let lines = diff.filter { !$0.trimmed.isEmpty }
    guard lines.allSatisfy({ [" ", "-", "+"].contains($0.prefix(1)) }) else {
      throw CatalogError(
        position: place, problem: "a line of a diff begins with '-', '+' or a space")
    }
    let margin = lines.map { $0.dropFirst().prefix { $0 == " " }.count }.min() ?? 0
    func text(without sign: Character) -> [String] {
      lines.filter { $0.first != sign }.map { String($0.dropFirst(1 + margin)) }
    }
    (old, new) = (text(without: "+"), text(without: "-"))
    self.position = place
  }

  /// Where the old lines stand, with the comments between them.
  fileprivate func range(in lines: [String]) throws(CatalogError) -> ClosedRange<Int> {
    let code = lines.enumerated().map { (index: $0.offset, text: $0.element.trimmed) }
      .filter { !$0.text.isEmpty && !$0.text.hasPrefix("//") }
    let wanted = old.map(\.trimmed)
    let found = code.indices.filter { code[$0...].prefix(wanted.count).map(\.text) == wanted }
    guard found.count == 1 else {
      throw CatalogError(
        position: position,
        problem: found.isEmpty
          ? "these lines are not in the solution"
          : "these lines are in the solution \(found.count) times: name the function after "
            + "```diff, or show a line more")
    }
    return code[found[0]].index...code[found[0] + wanted.count - 1].index
  }
}
