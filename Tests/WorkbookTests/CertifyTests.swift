import Curriculum
import Foundation
import Grading
import Testing

/// End-to-end tests of `certify` on small catalogs.
@Suite(.concurrent, .fastPath) struct CertifyTests {
  private let catalogPath = "Tests/Mutants/01-Tasks.md"
  private let librariesPath = ".build/platform/debug/Submissions"

  private func mutant(_ heading: String, function: String, _ lines: String...) -> String {
    let (attributes, body) = (lines.dropLast(), lines[lines.count - 1])
    return (["### \(heading)"] + attributes + ["```diff \(function)", "+ \(body)", "```", ""])
      .joined(separator: "\n")
  }

  @Test func `mutants are recompiled only when a grader's code changes`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let context = try folder.withProducts()
    try folder.write(
      "## Mutants\n" + mutant("empty: 1.1.contents", function: "readInTurn", "return []")
        + mutant("elsewhere: 1.2.contents", function: "readAtOnce", "does not compile"),
      to: catalogPath)
    func librariesNeeded(withGrader code: String) async throws -> Int {
      try folder.write(code, to: "Sources/Grading/Grader.swift")
      try? FileManager.default.removeItem(at: folder.url.appendingPathComponent(librariesPath))
      #expect(await folder.run("certify 1.1", in: context) == 0, "\(folder.output.text)")
      return folder.list(librariesPath).count { $0.hasSuffix(".so") }
    }
    // The reference is always compiled, to see whether the fast path works.
    #expect(try await librariesNeeded(withGrader: "let a = 1") == 2)
    #expect(folder.output.text.hasSuffix("2 passed, 0 failed\n"))
    #expect(try await librariesNeeded(withGrader: "/// A comment.\n\nlet a = 1") == 1)
    #expect(try await librariesNeeded(withGrader: "let a = 2") == 2)
  }

  @Test func `a shared stub doesn't hide a bug that an earlier step catches`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let context = try folder.withProducts()
    let entries = (1...3).map {
      mutant("m\($0): 1.2.contents", function: "readInTurn", "[\"\($0)\"]")
    }
    try folder.write("## Mutants\n" + entries.joined(), to: catalogPath)
    #expect(await folder.run("certify 1 --sample 3", in: context) == 1)
    #expect(folder.output.text.components(separatedBy: "failed 1.1 (").count == 4)
  }

  @Test func `an experiment fails if its command doesn't print the expected text`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let context = try folder.withProducts()
    let originalSource = try folder.read(Curriculum.chapters[0].statePath)
    for (phrase, code) in [("each file exactly once.", 0), ("each file twice.", 1)] {
      let entry = mutant(
        "empty: 1.1.contents", function: "readInTurn", "- run: check 1.1", "- exit: 1",
        "- says: \(phrase)", "return []")
      try folder.write("## Mutants\n" + entry, to: catalogPath)
      #expect(await folder.run("certify 1 --only empty", in: context) == code)
    }
    #expect(folder.output.text.contains("twice.'"))
    #expect(try folder.read(Curriculum.chapters[0].statePath) == originalSource)
    #expect(!folder.exists(".workbook"))
  }
}
