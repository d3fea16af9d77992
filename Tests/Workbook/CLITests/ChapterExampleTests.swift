import Curriculum
import Foundation
import Grading
import SwiftSource
import Testing

@testable import CommandSupport

/// Checks the Swift code in the chapters' text.
@Suite(.concurrent) struct ChapterExampleTests {
  private func read(_ path: String) throws -> String {
    try String(
      contentsOf: TestWorkbook.repositoryRoot.appendingPathComponent(path), encoding: .utf8)
  }

  private func swiftBlocks(in text: String) -> [String] {
    text.components(separatedBy: "```swift\n").dropFirst()
      .map { $0.components(separatedBy: "```")[0] }
  }

  private func isSignatures(_ block: String) -> Bool {
    !block.contains("{") && block.contains(/\b(?:func |init\()/)
  }

  @Test(arguments: Curriculum.chapters.map(\.number))
  func `every step shows its functions, as they're declared`(_ number: Int) throws {
    let chapter = try #require(Curriculum.chapter(number))
    let files = try ["Solutions/\(chapter.folder)", "Sources/Raft", "Sources/Contracts"].flatMap {
      folder in
      try FileManager.default.subpathsOfDirectory(
        atPath: TestWorkbook.repositoryRoot.appendingPathComponent(folder).path
      ).filter { $0.hasSuffix(".swift") }.map { "\(folder)/\($0)" }
    }
    let code = try files.map(read).joined().filter { !$0.isWhitespace }
    let sections = try read("Chapters/\(chapter.folder)/README.md").components(
      separatedBy: "\n### ")
    let solution = try SolutionSet.current.reference(for: chapter)
    for step in chapter.steps {
      let section = try #require(sections.first { $0.hasPrefix(step.heading) })
      let signatures = swiftBlocks(in: section).filter(isSignatures).joined()
        .replacing(/\/\/.*/, with: "")
      for region in solution.regions where region.step == step.number {
        let name = region.function.prefix { $0 != "(" }
        let declaration = name == "init" ? "init(" : "func \(name)"
        #expect(signatures.contains(declaration), "\(step.heading) lacks \(declaration)")
      }
      for signature in signatures.split(separator: /\n(?![ )])/) {
        #expect(code.contains(signature.filter { !$0.isWhitespace }), "\(signature)")
      }
    }
  }

  /// Each example becomes a method of the actor `Examples`, which Tests/Workbook/Snippets may
  /// declare.
  @Test(arguments: Curriculum.chapters.map(\.folder))
  func `every example compiles`(_ folder: String) async throws {
    let examples = swiftBlocks(in: try read("Chapters/\(folder)/README.md"))
      .filter { !isSignatures($0) }
    guard !examples.isEmpty else { return }
    let declarations =
      (try? read("Tests/Workbook/Snippets/\(folder).swift")) ?? "actor Examples {}\n"
    let methods = examples.enumerated().map { index, example in
      "extension Examples { func example\(index)() async throws {\n\(example)} }\n"
    }
    let imports = "import Contracts\nimport Raft\nimport Synchronization\n"
    let workbook = try TestWorkbook(solutions: .current)
    defer { workbook.remove() }
    try workbook.write(imports + declarations + methods.joined(), to: "Examples.swift")
    let lines = try await TestCompiler().diagnostics(
      for: [workbook.url.appendingPathComponent("Examples.swift")], module: "Book")
    #expect(lines.filter { $0.contains("error:") } == [])
  }
}
