import Curriculum
import Foundation
import Grading
import Testing

@testable import CommandSupport
@testable import Feedback

/// End-to-end tests of `certify` on small catalogs.
@Suite(.concurrent) struct CertifyTests {
  private let catalogPath = "Tests/Mutants/01-Tasks.md"
  private let librariesPath = ".build/platform/debug/Submissions/certify"

  /// Gives the workbook a runner, and the sources that `certify` expects to find for it.
  private func prepare(_ workbook: TestWorkbook) throws -> CommandContext {
    for module in try workbook.chapter(1).graderModules {
      try workbook.write("", to: "Sources/\(module)/Grader.swift")
    }
    return try workbook.withProducts()
  }

  private func mutant(_ heading: String, function: String, _ lines: String...) -> String {
    let (attributes, body) = (lines.dropLast(), lines[lines.count - 1])
    return (["### \(heading)"] + attributes + ["```diff \(function)", "+ \(body)", "```", ""])
      .joined(separator: "\n")
  }

  @Test func `mutants are recompiled only when a grader's code changes`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context = try prepare(workbook)
    try workbook.write(
      "## Mutants\n" + mutant("empty: 1.1.contents", function: "readSequentially", "return []")
        + mutant("elsewhere: 1.2.contents", function: "readConcurrently", "does not compile"),
      to: catalogPath)
    func librariesNeeded(withGrader code: String) async throws -> Int {
      try workbook.write(code, to: "Sources/Grading/Grader.swift")
      try? FileManager.default.removeItem(at: workbook.url.appendingPathComponent(librariesPath))
      #expect(await workbook.run("certify 1.1", in: context) == 0, "\(workbook.output.text)")
      return workbook.list(librariesPath).count { $0.hasSuffix(".so") }
    }
    #expect(try await librariesNeeded(withGrader: "let a = 1") == 2)
    #expect(workbook.output.text.hasSuffix("2 passed, 0 failed\n"))
    #expect(try await librariesNeeded(withGrader: "/// A comment.\n\nlet a = 1") == 0)
    #expect(try await librariesNeeded(withGrader: "let a = 2") == 2)
  }

  @Test func `an earlier step still catches a bug when mutants share a stub`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context = try prepare(workbook)
    let entries = (1...3).map {
      mutant("m\($0): 1.2.contents", function: "readSequentially", "[\"\($0)\"]")
    }
    try workbook.write("## Mutants\n" + entries.joined(), to: catalogPath)
    #expect(await workbook.run("certify 1 --sample 3", in: context) == 1)
    #expect(workbook.output.text.components(separatedBy: "failed 1.1 (").count == 4)
  }

  @Test func `a quick run grades only mutants, each on its own step`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try prepare(workbook)
    // A full run would reject all three: in step 1.1, by its experiment, and as a wrong variant.
    let catalog: String = """
      ## Mutants
      ### breaks-both: 1.2.contents
      ```diff readSequentially
      + return []
      ```
      ```diff readConcurrently
      + return []
      ```
      \(mutant(
        "empty: 1.1.contents", function: "readSequentially", "- run: check 1.1", "- says: never",
        "return []"))
      ## Variants
      \(mutant("wrong: 1.1", function: "readSequentially", "return [\"\"]"))
      """
    try workbook.write(catalog, to: catalogPath)
    #expect(await workbook.run("certify 1 --quick", in: context) == 0, "\(workbook.output.text)")
    #expect(
      workbook.output.text == "2 of 2 mutants killed by the expected rule.\n2 passed, 0 failed\n")
  }

  @Test func `a quick run fails if a mutant survives, or dies by the wrong rule`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try prepare(workbook)
    try workbook.write(
      "## Mutants\n" + mutant("harmless: 1.2.contents", function: "readSequentially", "return []")
        + mutant("mislabeled: 1.1.other", function: "readSequentially", "return [\"\"]"),
      to: catalogPath)
    #expect(await workbook.run("certify 1 --quick", in: context) == 1)
    #expect(workbook.output.text.contains("harmless survived"))
    #expect(workbook.output.text.contains("mislabeled failed 1.1 (1.1.contents)"))
    #expect(workbook.output.text.hasSuffix("0 passed, 2 failed\n"))
  }

  @Test func `an experiment fails if its command doesn't print the expected text`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context = try prepare(workbook)
    let originalSource = try workbook.read(Curriculum.chapters[0].statePath)
    for (phrase, code) in [("each file exactly once.", 0), ("each file twice.", 1)] {
      let entry = mutant(
        "empty: 1.1.contents", function: "readSequentially", "- run: check 1.1", "- exit: 1",
        "- says: \(phrase)", "return []")
      try workbook.write("## Mutants\n" + entry, to: catalogPath)
      #expect(await workbook.run("certify 1 --only empty", in: context) == code)
    }
    #expect(workbook.output.text.contains("twice.'"))
    #expect(try workbook.read(Curriculum.chapters[0].statePath) == originalSource)
    #expect(!workbook.exists(".workbook"))
  }
}
