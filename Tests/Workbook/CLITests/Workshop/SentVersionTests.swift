import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// A learner has sent two versions of one file, and nothing says which is newer.
@Suite(.concurrent) struct SentVersionTests {
  private static let folder: String = "Chapters/04-Replication"
  private let chapter: Chapter = Curriculum.chapters[3]
  private let answer: String = "public actor State: ReplicationContract {}\n"

  /// Expects no verdict for chapter 4 until either version is removed, but one for chapter 2.
  private func expectNoVerdict(_ versions: [String], text: String, beside others: [String: String])
    async throws
  {
    for removed in versions {
      let workbook = try TestWorkbook()
      defer { workbook.remove() }
      let sent: String = workbook.url.path + "/ada"
      for (path, text) in others { try workbook.write(text, to: "ada/\(path)") }
      try workbook.write("public actor State: CounterContract {}", to: "ada/counter/State.swift")
      for path in versions { try workbook.write("\(text)// \(path)", to: "ada/\(path)") }
      #expect(await workbook.run("check 4.1 --of \(sent)") == 1)
      let message: String =
        "\(sent) has more than one answer for chapter 4: `\(sent)/\(versions[0])` and "
        + "`\(sent)/\(versions[1])`. Remove all but one of them, or give the path of the answer "
        + "to use."
      #expect(workbook.output.text.collapsingWhitespace.contains(message))
      #expect(await workbook.run("diff 2 --of \(sent)") == 0)
      try workbook.delete("ada/\(removed)")
      let context: CommandContext = try workbook.context.forLearner(in: sent)
      #expect(context.learnerWork?.rivals == [:])
    }
  }

  @Test(arguments: [
    ["State.swift", "State (1).swift"], ["State.swift", "message.txt"],
    ["State.swift", "new/State.swift"], ["\(folder)/State.swift", "State.swift"],
    ["\(folder)/State (1).swift", "\(folder)/State (2).swift"],
    ["\(folder)/State.swift", "Chapters 2/04-Replication/State.swift"],
  ])
  func `two versions of an answer get no verdict`(_ versions: [String]) async throws {
    try await expectNoVerdict(versions, text: answer, beside: [:])
  }

  @Test(arguments: [
    ["Elections.swift", "Elections (1).swift"], ["Elections (1).swift", "Elections (2).swift"],
  ])
  func `two versions of an inherited file get no verdict`(_ versions: [String]) async throws {
    try await expectNoVerdict(versions, text: "", beside: ["State.swift": answer])
  }

  @Test func `two versions of a learner's own file get no verdict`() async throws {
    try await expectNoVerdict(
      ["\(Self.folder)/Helpers.swift", "Helpers (1).swift"], text: "",
      beside: [chapter.statePath: answer])
  }

  @Test func `a version's own path chooses it`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let names: [String] = ["State.swift", "State (1).swift"]
    for name in names { try workbook.write("\(answer)// \(name)", to: "ada/\(name)") }
    for name in names {
      let context = try workbook.context.forLearner(in: "\(workbook.url.path)/ada/\(name)")
      #expect(try ChapterProblem.find(in: chapter, context: context) == nil)
      #expect(try context.read(chapter.statePath) == "\(answer)// \(name)")
    }
  }
}
