import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct CompatibilityFileTests {
  /// Compiles a chapter's skeleton after replacing text in every file but Compatibility.swift.
  private func diagnostics(chapter number: Int, replacing edits: [String: String]) async throws
    -> [String]
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let chapter = try #require(Curriculum.chapter(number))
    for path in chapter.paths where path != chapter.compatibilityPath {
      let text = edits.reduce(try workbook.read(path)) { $0.replacing($1.key, with: $1.value) }
      try workbook.write(text, to: path)
    }
    let files = chapter.paths.map { workbook.url.appendingPathComponent($0) }
    return try await TestCompiler().diagnostics(for: files, module: "Chapter", style: "llvm")
      .filter { $0.contains("error:") || $0.contains("warning:") }
  }

  @Test(arguments: [
    (10, "var noOpIndex", "noOpIndex"), (4, "func makeRequestVote", "makeRequestVote"),
    (4, "func makeAppendEntries", "does not conform"),
  ])
  func `a typo in a current State is a compile error`(
    chapter: Int, declaration: String, message: String
  ) async throws {
    let errors = try await diagnostics(
      chapter: chapter, replacing: [declaration: declaration + "x"])
    #expect(errors.contains { $0.contains(message) })
  }

  @Test func `a legacy State can make a shared member private`() async throws {
    let edits = [
      "State: ReplicationContract {":
        "State: ReplicationChapter {\nprivate func requestForVotes() -> RequestVote { fatalError() }",
      "makeAppendEntries": "entries",
    ]
    #expect(try await diagnostics(chapter: 4, replacing: edits) == [])
  }

  @Test func `the fast path compiles the file only if it can have an effect`() throws {
    let context = CommandContext(
      root: TestWorkbook.repositoryRoot, console: .silent, environment: [:])
    for chapter in Curriculum.chapters {
      guard let path = chapter.compatibilityPath else { continue }
      let solved = try chapter.solvedSources(in: context)
      func omittedPaths(with edits: [String: String]) -> Set<String> {
        let submission = Submission(solved.merging(edits) { $1 }, chapter: chapter)
        return Set(chapter.paths).subtracting(submission.pathsToCompile(in: context))
      }
      let legacy = "actor State: \(chapter.contractName.replacing("Contract", with: "Chapter")) {}"
      #expect(omittedPaths(with: [:]) == [path])
      #expect(omittedPaths(with: [chapter.statePath: legacy]) == [])
      #expect(omittedPaths(with: [path: "func mine() {}"]) == [])
    }
  }
}
