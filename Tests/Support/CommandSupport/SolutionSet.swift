import Curriculum
import Foundation
import Grading
import SwiftSource
import TestSupport

/// The solutions that a `TestWorkbook` is made from.
enum SolutionSet {
  /// A stored copy, so that a test of the tools can rely on how each line is spelled.
  case frozen
  /// The ones in `Solutions`, for a test that's about them, or that uses the catalogs.
  case current

  private static let frozenFolder: URL = URL.repositoryRoot.appending(
    path: "Tests/Workbook/Stored/frozen-solutions")

  /// Returns the text of a file in a chapter's folder under `Solutions`.
  func text(of name: String, in chapter: Chapter) throws -> String {
    // A frozen file is stored only if it differs from its namesake in the chapters before.
    let stored: URL? = Curriculum.chapters.prefix(chapter.number).reversed()
      .map { Self.frozenFolder.appending(path: "\($0.folder)/\(name).txt") }
      .first { self == .frozen && FileManager.default.fileExists(atPath: $0.path) }
    let current: URL = URL.repositoryRoot.appending(path: "Solutions/\(chapter.folder)/\(name)")
    return try String(contentsOf: stored ?? current, encoding: .utf8)
  }

  func reference(for chapter: Chapter) throws -> ReferenceSolution {
    try ReferenceSolution(
      text(of: "State.swift", in: chapter), steps: text(of: "Steps.md", in: chapter))
  }

  /// The files of a new workbook, by path.
  func workbookFiles() throws -> [String: String] {
    try (self == .frozen ? Self.frozenFiles : Self.currentFiles).get()
  }

  // These are cached because generating skeletons is slow.
  private static let frozenFiles: Result<[String: String], any Error> = Result { try frozen.read() }
  private static let currentFiles: Result<[String: String], any Error> = Result {
    try current.read()
  }

  private func read() throws -> [String: String] {
    var files: [String: String] = ["Package.swift": "// the manifest"]
    for chapter in Curriculum.chapters {
      let solution: ReferenceSolution = try reference(for: chapter)
      files[chapter.solutionPath] = solution.text
      files[chapter.stepsPath] = try text(of: "Steps.md", in: chapter)
      files[chapter.statePath] = solution.skeleton
      for inherited in chapter.inheritedFiles {
        let solved: String = try text(of: inherited.name, in: chapter)
        files[chapter.solutionPath(of: inherited)] = solved
        files[chapter.path(of: inherited)] = solved
      }
    }
    return files
  }
}
