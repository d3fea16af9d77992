import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// The explanations that the workbook adds to compiler errors.
@Suite(.concurrent) struct CompilerMessageTests {
  /// A function body that doesn't compile, and its expected explanation.
  struct InvalidSnippet {
    /// The function's name, followed by an ordinal if it's overloaded.
    let function: [Substring]
    let code: String
    let explanation: String
  }

  /// Returns a chapter's entries from Tests/Mutants/not-compiling.md.
  private func snippets(in chapter: Chapter) throws -> [InvalidSnippet] {
    let text = try String(
      contentsOf: TestWorkbook.repositoryRoot.appendingPathComponent(
        "Tests/Mutants/not-compiling.md"),
      encoding: .utf8)
    let part = try #require(
      text.components(separatedBy: "\n## Chapter ").first { $0.hasPrefix("\(chapter.number)\n") })
    return part.components(separatedBy: "\n### ").dropFirst().map { entry in
      let lines = entry.split(separator: "\n")
      return InvalidSnippet(
        function: lines[0].split(separator: " "),
        code: lines.filter { $0.hasPrefix("    ") }.joined(separator: "\n"),
        explanation: lines.filter { $0.hasPrefix("> ") }.map { $0.dropFirst(2) }
          .joined(separator: " "))
    }
  }

  /// Returns a file with a renamed copy of the chapter's function, using the snippet as its body.
  private func source(_ snippet: InvalidSnippet, number: Int, in state: String) throws -> String {
    let name = snippet.function[0]
    let ordinal = snippet.function.count > 1 ? Int(snippet.function[1]) ?? 1 : 1
    let lines = state.split(separator: "\n").map(String.init)
    let declaration = /\bfunc (\w+)/
    // Consider only the functions that the learner implements.
    let candidates = lines.indices.filter { index in
      guard lines[index].firstMatch(of: declaration)?.1 == name else { return false }
      let end = lines[index...].firstIndex { $0.hasSuffix("{") }
      return end.map { lines[$0 + 1].contains("// TODO:") } == true
    }
    let start = try #require(candidates.dropFirst(ordinal - 1).first, "\(name)")
    let end = try #require(lines[start...].firstIndex { $0.hasSuffix("{") })
    let type = try #require(
      lines[..<start].last { $0.hasPrefix("public ") }?
        .firstMatch(of: /(?:actor|struct) (\w+)/)?.1)
    let signature = lines[start...end].joined(separator: "\n")
      .replacingOccurrences(of: " func \(name)", with: " func \(name)\(number)")
    let modules =
      ["Contracts", "Raft"] + (snippet.code.contains("Mutex") ? ["Synchronization"] : [])
    return modules.map { "import \($0)\n" }.joined()
      + "\nextension \(type) {\n\(signature)\n\(snippet.code)\n  }\n}\n"
  }

  @Test(arguments: Sweep.isExhaustive ? Curriculum.chapters.map(\.number) : [1, 4, 10])
  func `code that doesn't compile is explained`(_ number: Int) async throws {
    let chapter = try #require(Curriculum.chapter(number))
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try FileManager.default.createSymbolicLink(
      at: workbook.url.appendingPathComponent("Sources"),
      withDestinationURL: TestWorkbook.repositoryRoot.appendingPathComponent("Sources"))
    let entries = try snippets(in: chapter)
    #expect(entries.count > 2)
    var pending: [String: InvalidSnippet] = [:]
    let state = try workbook.read(chapter.statePath)
    for (number, snippet) in entries.enumerated() {
      let path = "Chapters/\(chapter.folder)/Mistake\(number).swift"
      try workbook.write(try source(snippet, number: number, in: state), to: path)
      pending[path] = snippet
    }
    // Compile twice, because some errors appear only after the others are gone.
    for _ in 1...2 where !pending.isEmpty {
      let lines = try await TestCompiler().diagnostics(
        for: (chapter.paths + pending.keys.sorted()).map {
          workbook.url.appendingPathComponent($0)
        },
        module: "Chapter")
      let errors = CompileErrorAnalyzer(
        compilerErrors: BuildLog(lines: lines, root: workbook.url).errors, chapter: chapter,
        context: workbook.context
      ).errors
      for (path, snippet) in pending {
        guard let error = errors.first(where: { $0.position.file == path }) else { continue }
        pending[path] = nil
        let explanation = (error.explanation ?? "").replacing(/\.swift:\d+/, with: ".swift")
        #expect(
          explanation == snippet.explanation,
          "\(snippet.function.joined(separator: " ")):\n\(snippet.code)\n\(error.message)")
      }
    }
    #expect(pending.values.map(\.code) == [], "These entries unexpectedly compile.")
  }

  @Test func `unwrapping a dictionary lookup as advised fixes the error`() async throws {
    let chapter = try #require(Curriculum.chapter(4))
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let path = "Chapters/\(chapter.folder)/Fixed.swift"
    let code = """
      import Raft

      extension State {
        func backOff(_ peer: ServerID) {
          if let next = nextIndex[peer] { nextIndex[peer] = next - 1 }
        }
      }
      """
    try workbook.write(code, to: path)
    let files = (chapter.paths + [path]).map { workbook.url.appendingPathComponent($0) }
    let output = try await TestCompiler().output(
      of: ["-typecheck"], files: files, module: "Chapter")
    #expect(output == [])
  }
}
