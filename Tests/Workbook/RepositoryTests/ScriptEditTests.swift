import Curriculum
import Foundation
import Platform
import SwiftSource
import Testing

@testable import Grading

/// Finds an `edit` in `.ci` that no longer applies. Most run only before a release.
///
/// An edit must change its file, as a skeleton or as a solution, or the result of an earlier
/// edit. If the script puts other text there first, a comment above the edit names its source,
/// as in `# The text is from PATH.` Anything but a path, such as `a release`, exempts the edit.
@Suite(.concurrent) struct ScriptEditTests {
  private struct Edit {
    let script: String
    /// The file whose text is edited.
    let path: String
    let expressions: [String]
  }

  /// Returns the edits whose expressions are in single quotes.
  private func edits(in script: String, variables: [Substring: Substring]) throws -> [Edit] {
    let text: String = try Page(script).text.replacing("\\\n", with: "")
    let variables = variables.merging(Self.variables(in: text)) { _, own in own }
    let lines: [String] = text.components(separatedBy: "\n")
    return zip(lines, lines.dropFirst()).compactMap { previous, line in
      guard let call = line.prefixMatch(of: /\s*edit (\S+)((?: +'[^']*')+)/) else { return nil }
      let file: Substring = call.1.replacing(/\$(\w+)/) { variables[$0.1] ?? $0.0 }
      let source: Substring? = previous.wholeMatch(of: /\s*# The text is from (.*)\./)?.1
      if source?.contains("/") == false { return nil }
      let path = source ?? file.firstMatch(of: /(?:Chapters|Sources)\/[^"]*/)?.0 ?? file
      let expressions: [String] = call.2.matches(of: #/'([^']*)'/#).map { String($0.1) }
      return Edit(script: script, path: String(path), expressions: expressions)
    }
  }

  private static func variables(in text: String) -> [Substring: Substring] {
    let assignments = text.matches(of: /(\w+)=((?:Chapters|Sources)\/\S+\.swift)/)
    return Dictionary(assignments.map { ($0.1, $0.2) }) { first, _ in first }
  }

  private func apply(_ expression: String, to text: String) async throws -> String {
    try await withTemporaryFolder { folder in
      let file: URL = folder.appending(path: "text")
      try Data(text.utf8).write(to: file)
      let sed = ChildProcess(
        executable: URL(fileURLWithPath: "/usr/bin/env"),
        arguments: ["sed", "-i", "-e", expression, file.path])
      let (lines, status) = try await sed.output()
      try #require(status == .exited(0), "\(lines)")
      return try String(contentsOf: file, encoding: .utf8)
    }
  }

  // The scripts need GNU sed.
  #if os(Linux)
    @Test func `every edit in the CI scripts still changes its file`() async throws {
      let shared = Self.variables(in: try Page(".ci/lib/learner").text)
      var count: Int = 0
      for folder in [".ci/core", ".ci/lib", ".ci/sections"] {
        let url: URL = Repository.root.appending(path: folder)
        for name in try FileManager.default.contentsOfDirectory(atPath: url.path) {
          let edits: [Edit] = try edits(in: "\(folder)/\(name)", variables: shared)
          try await check(edits)
          count += edits.count
        }
      }
      #expect(count > 30)
    }
  #endif

  private func check(_ edits: [Edit]) async throws {
    var versions: [String: [String]] = [:]
    for edit in edits {
      if versions[edit.path] == nil { versions[edit.path] = try startingTexts(of: edit.path) }
      for expression in edit.expressions {
        var results: [String] = []
        for text in versions[edit.path, default: []].reversed() where results.isEmpty {
          let result: String = try await apply(expression, to: text)
          if result != text { results.append(result) }
        }
        #expect(!results.isEmpty, "\(edit.script): this doesn't change \(edit.path): \(expression)")
        versions[edit.path, default: []] += results
      }
    }
  }

  /// Returns a file's text. A learner may have edited a chapter's, so that comes from its solution.
  private func startingTexts(of path: String) throws -> [String] {
    guard path.hasPrefix("Chapters/") else { return [try Page(path).text] }
    let solution: String = try Page(path.replacing("Chapters/", with: "Solutions/")).text
    guard let chapter = Curriculum.chapters.first(where: { $0.statePath == path }) else {
      return [solution]
    }
    return [try chapter.solution { try Page($0).text }.skeleton, solution]
  }
}
