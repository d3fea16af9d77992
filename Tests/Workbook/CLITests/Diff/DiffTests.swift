import Curriculum
import Foundation
import Grading
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct DiffTests {
  private let tasks = Curriculum.chapters[0]

  @Test(arguments: ["04-Machine", "04-Tasks"])
  func `a finished answer of another design has no unimplemented step`(_ name: String) async throws
  {
    let workbook: TestWorkbook = try TestWorkbook(solutions: .current)
    defer { workbook.remove() }
    for file in ["State.swift", "Elections.swift"] {
      let url: URL = TestWorkbook.repositoryRoot.appending(
        path: "Tests/Mutants/Different/\(name)/\(file)")
      try workbook.write(
        String(contentsOf: url, encoding: .utf8), to: "Chapters/04-Replication/\(file)")
    }
    #expect(await workbook.run("diff 4") == 0)
    #expect(!workbook.output.text.contains("not implemented"))
  }

  private func editedSolution(_ changes: [(String, String)]) throws -> String {
    var text = try TestWorkbook.solution(of: tasks)
    for (old, new) in changes {
      #expect(text.contains(old))
      text = text.replacingOccurrences(of: old, with: new)
    }
    return text
  }

  @Test func `the solution itself has no differences`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    for chapter in Curriculum.chapters {
      try workbook.write(
        try TestWorkbook.solution(of: chapter),
        to: chapter.statePath)
      #expect(await workbook.run("diff \(chapter.number)") == 0)
    }
    let lines = Curriculum.chapters.flatMap { chapter in
      chapter.steps.map { "\($0.heading): \($0.functions.isEmpty ? "no code of its own" : "same")" }
        + chapter.inheritedFiles.map { "\($0.name): same" }
        + [
          "Elsewhere: same", "",
          "Different doesn't mean wrong. To find out whether your code is correct:",
          "  swift run workbook check \(chapter.number)   grade it",
        ]
    }
    #expect(workbook.output.text == lines.map { $0 + "\n" }.joined())
  }

  @Test func `every step of a skeleton is unimplemented`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("diff 1") == 0)
    for step in tasks.steps {
      #expect(workbook.output.text.contains("\(step.heading): not implemented yet\n"))
    }
    #expect(workbook.output.text.contains("\nElsewhere: same\n"))
    #expect(workbook.output.text.contains("\nDifferent doesn't mean wrong."))
  }

  @Test func `a cluster step leads to the chapter's code`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("diff 3.8") == 0)
    #expect(
      workbook.output.text == """
        3.8 The cluster: no code of its own

        This step tests the code of the other steps.
          swift run workbook diff 3   compare the whole chapter
        Different doesn't mean wrong. To find out whether your code is correct:
          swift run workbook check 3.8   grade it

        """)
  }

  @Test(arguments: Curriculum.chapters.map(\.number))
  func `each function is shown once, however far the learner is`(_ number: Int) throws {
    let chapter: Chapter = try #require(Curriculum.chapter(number))
    let solution: ReferenceSolution = try TestWorkbook.reference(for: chapter)
    for step in chapter.steps {
      var edits: [String] = []
      let text: String = solution.replacingBodies { region in
        let isWritten: Bool = StepID(region.step).map { $0 <= step.id } == true
        guard isWritten else { return region.skeleton }
        edits.append("mine(\(edits.count))")
        return edits.suffix(1) + region.lines(asOf: step.number)
      }
      let lines: [String] = ChapterDiff(chapter: chapter, learner: text, solution: solution)
        .lines(for: nil, style: .plain)
      for edit in edits {
        #expect(lines.count { $0.hasSuffix(edit) } == 1, "\(edit) as of \(step.number)")
      }
    }
  }

  @Test func `a shared function shows what a later step forgot to add`() throws {
    let chapter: Chapter = Curriculum.chapters[3]
    let solution: ReferenceSolution = try TestWorkbook.reference(for: chapter)
    let text: String = solution.replacingBodies { region in
      guard region.function.hasPrefix("propose") else { return region.lines(asOf: "4.6") }
      return ["    mine()"] + region.lines(asOf: "4.2")
    }
    let lines: [String] = ChapterDiff(chapter: chapter, learner: text, solution: solution)
      .lines(for: nil, style: .plain)
    for line in [
      "  propose(_:), shared with 4.6", "    - mine()", "    + advanceCommitIndex()",
      "  See step 4.2 for propose(_:).",
    ] {
      #expect(lines.count { $0 == line } == 1, "\(line)")
    }
  }

  @Test func `a function is shown once if it has moved, or has another signature`() throws {
    let solution: ReferenceSolution = try TestWorkbook.reference(for: tasks)
    let text: String = try editedSolution([
      ("func readSequentially(_ names", "func readSequentially(all names"),
      ("contents.append(try await files.read(name))", "first()"), ("func speedup(", "func old("),
    ])
    let region = try #require(solution.regions.first { $0.function.hasPrefix("speedup") })
    let signature: String = solution.lines[region.body.lowerBound - 1]
    let moved = SourceFile("extension State {\n\(signature)\n    second()\n  }\n}\n")
    let lines: [String] = ChapterDiff(
      chapter: tasks, learner: text, solution: solution, added: [("Mine.swift", moved)]
    ).lines(for: nil, style: .plain)
    for call in ["first()", "second()"] { #expect(lines.count { $0.hasSuffix(call) } == 1) }
    #expect(lines.contains { $0.contains("readSequentially(all names") })
  }

  @Test func `a changed line is shown in its step`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write(
      try editedSolution([("contents.append(try await files.read(name))", "contents += []")]),
      to: tasks.statePath)
    #expect(await workbook.run("diff 1.1") == 0)
    #expect(
      workbook.output.text == """
        - Chapters/01-Tasks/State.swift   + Solutions/01-Tasks/State.swift

        1.1 Sequential awaits: differs
          readSequentially(_:)
              var contents: [String] = []
              for name in names {
            -   contents += []
            +   contents.append(try await files.read(name))
              }
              return contents


        Different doesn't mean wrong. To find out whether your code is correct:
          swift run workbook check 1.1   grade it

        """)
  }

  @Test(arguments: [4, 5, 7, 8, 10])
  func `finished steps match, despite later extensions and TODO comments`(_ number: Int) throws {
    let chapter = try #require(Curriculum.chapter(number))
    let solution = try TestWorkbook.reference(for: chapter)
    for step in chapter.steps {
      let text = solution.replacingBodies { $0.comments + $0.lines(asOf: step.number) }
      let diff = ChapterDiff(chapter: chapter, learner: text, solution: solution)
      for other in diff.steps where !other.step.functions.isEmpty {
        #expect(
          other.state == (other.step.id <= step.id ? .same : .unimplemented),
          "\(other.step.number) as of \(step.number)")
      }
    }
  }

  @Test func `a step shows the functions that it revisits, but no later code`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("diff 4.6") == 0)
    #expect(workbook.output.text.contains("  propose(_:)\n"))
    #expect(workbook.output.text.contains("+ advanceCommitIndex()\n"))
    for unwanted in ["applyCommitted", "hint", "TODO"] {
      #expect(!workbook.output.text.contains(unwanted))
    }
  }

  @Test(arguments: ["    ", "\t", "        "])
  func `the style of indentation doesn't show`(_ unit: String) throws {
    let solution: ReferenceSolution = try TestWorkbook.reference(for: tasks)
    let text: String = solution.replacingBodies { region in
      ["    if mine {", "//  print(1)", "      print(2)", "    }"] + region.lines(asOf: "1.10")
    }.replacing("  let clock:", with: "  var mine = true\n  let clock:")
    let restyled: String = text.replacing(/(?m)^ +/) {
      String(repeating: unit, count: $0.count / 2)
    }
    let outputs: [[String]] = [text, restyled].map {
      ChapterDiff(chapter: tasks, learner: $0, solution: solution).lines(for: nil, style: .plain)
    }
    #expect(outputs[0] == outputs[1])
    #expect(outputs[1].contains("    - if mine {") && outputs[1].contains("    -   print(2)"))
  }

  @Test func `a change outside the steps is listed under Elsewhere`() throws {
    let text = try editedSolution([
      ("  let clock: any Clock<Duration>\n", "  let clock: any Clock<Duration>\n  var mine = 0\n")
    ])
    let diff = ChapterDiff(
      chapter: tasks, learner: text,
      solution: try TestWorkbook.reference(for: tasks))
    #expect(diff.steps.allSatisfy { $0.state == .same })
    #expect(
      diff.lines(for: nil, style: .plain).suffix(9) == [
        "1.10 Amdahl's law: same", "Elsewhere: differs", "      …",
        "      public actor State: TasksContract {", "        let clock: any Clock<Duration>",
        "    -   var mine = 0", "        let files: any AsyncFileSystem",
        "        let disk: any BlockingDisk",
        "      …",
      ])
  }

  @Test func `files that don't compile can be compared`() throws {
    let solution = try TestWorkbook.reference(for: tasks)
    let text = try editedSolution([("public func readAll(_ names", "public func readAl(_ names")])
    let renamed = ChapterDiff(chapter: tasks, learner: text, solution: solution)
    #expect(renamed.report(for: nil).steps.filter(\.differs).map(\.step) == ["1.3"])
    #expect(renamed.report(for: nil).elsewhere)
    for broken in ["", "}}}}", "func readSequentially(", "public actor State { func sum() { if"] {
      let diff = ChapterDiff(chapter: tasks, learner: broken, solution: solution)
      #expect(!diff.report(for: nil).steps.contains { !$0.differs })
    }
  }

  @Test func `a missing brace makes only its own step differ`() throws {
    let solution: ReferenceSolution = try TestWorkbook.reference(for: tasks)
    // The last function of a type can end at the type's own brace.
    for region in solution.regions where solution.lines[region.body.upperBound + 1].isEmpty {
      var lines: [String] = solution.lines
      lines.remove(at: region.body.upperBound)
      let diff = ChapterDiff(
        chapter: tasks, learner: lines.joined(separator: "\n"), solution: solution)
      let report: ChapterDiff.Report = diff.report(for: nil)
      #expect(report.steps.filter(\.differs).map(\.step) == region.steps)
      #expect(!report.elsewhere && report.unbalanced == true)
    }
  }

  @Test func `indentation and one-line bodies don't count as differences`() throws {
    let text = try editedSolution([
      (
        "    let disk = disk\n    return try",
        "          let disk = disk\n          return try"
      ),
      (
        "-> Double {\n    1 / ((1 - fraction) + fraction / Double(workers))\n  }",
        "-> Double { 1 / ((1 - fraction) + fraction / Double(workers)) }"
      ),
    ])
    let diff = ChapterDiff(
      chapter: tasks, learner: text,
      solution: try TestWorkbook.reference(for: tasks))
    #expect(diff.steps.allSatisfy { $0.state == .same })
    #expect(diff.elsewhere.isEmpty)
  }

  @Test func `the JSON covers every step and the rest of the file`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write(
      try editedSolution([("try Task.checkCancellation()", "// on and on")]), to: tasks.statePath)
    #expect(await workbook.run("diff 1 --json") == 0)
    let steps = tasks.steps.map { "{\"differs\":\($0.number == "1.5"),\"step\":\"\($0.number)\"}" }
    #expect(
      workbook.output.text
        == "{\"chapter\":1,\"elsewhere\":false,\"steps\":[\(steps.joined(separator: ","))]}\n")
  }

  @Test(arguments: [(1, "missing"), (2, "empty")])
  func `a missing or empty file is reported with a way to restore it`(
    _ chapter: Int, _ state: String
  )
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let path = try #require(Curriculum.chapter(chapter)).statePath
    if state == "empty" {
      try workbook.write("\n", to: path)
    } else {
      try FileManager.default.removeItem(at: workbook.url.appendingPathComponent(path))
    }
    #expect(await workbook.run("diff \(chapter)") == 1)
    #expect(
      workbook.errors.text.replacingOccurrences(of: "\n", with: " ")
        == "\(path) is \(state). Run `swift run workbook reset \(chapter)` to restore the "
        + "skeleton. "
    )
  }
}
