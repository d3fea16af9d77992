import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI

/// What the workbook says of the compiler's messages.
@Suite(.concurrent) struct CompilerMessageTests {
  /// What somebody wrote into a function, and how the error is explained.
  struct Mistake {
    /// The function's name, and behind it a number where several have it.
    let function: [Substring]
    let code: String
    let explanation: String
  }

  /// The mistakes of a chapter, from Tests/Mutants/not-compiling.md.
  private func mistakes(in chapter: Chapter) throws -> [Mistake] {
    let text = try String(
      contentsOf: TestWorkbook.repositoryRoot.appendingPathComponent(
        "Tests/Mutants/not-compiling.md"),
      encoding: .utf8)
    let part = try #require(
      text.components(separatedBy: "\n## Chapter ").first { $0.hasPrefix("\(chapter.number)\n") })
    return part.components(separatedBy: "\n### ").dropFirst().map { entry in
      let lines = entry.split(separator: "\n")
      return Mistake(
        function: lines[0].split(separator: " "),
        code: lines.filter { $0.hasPrefix("    ") }.joined(separator: "\n"),
        explanation: lines.filter { $0.hasPrefix("> ") }.map { $0.dropFirst(2) }
          .joined(separator: " "))
    }
  }

  /// A function like that of the chapter, with another body.
  private func source(_ mistake: Mistake, number: Int, in state: String) throws -> String {
    let name = mistake.function[0]
    let turn = mistake.function.count > 1 ? Int(mistake.function[1]) ?? 1 : 1
    let lines = state.split(separator: "\n").map(String.init)
    // Where nothing is to be written, nothing can be wrong.
    let heads = lines.indices.filter { index in
      let end = lines[index...].firstIndex { $0.hasSuffix("{") }
      return lines[index].firstMatch(of: /\bfunc (\w+)/)?.1 == name
        && end.map { lines[$0 + 1].contains("todo(") } == true
    }
    let start = try #require(heads.dropFirst(turn - 1).first, "\(name)")
    let end = try #require(lines[start...].firstIndex { $0.hasSuffix("{") })
    let type = try #require(
      lines[..<start].last { $0.hasPrefix("public ") }?
        .firstMatch(of: /(?:actor|struct) (\w+)/)?.1)
    let head = lines[start...end].joined(separator: "\n")
      .replacingOccurrences(of: " func \(name)", with: " func \(name)\(number)")
    return
      "import Contracts\nimport Raft\n\nextension \(type) {\n\(head)\n\(mistake.code)\n  }\n}\n"
  }

  @Test(arguments: Curriculum.chapters.map(\.number))
  func `code that does not compile is explained`(_ number: Int) async throws {
    let chapter = try #require(Curriculum.chapter(number))
    let folder = try TestWorkbook()
    defer { folder.remove() }
    try FileManager.default.createSymbolicLink(
      at: folder.url.appendingPathComponent("Sources"),
      withDestinationURL: TestWorkbook.repositoryRoot.appendingPathComponent("Sources"))
    let mistakes = try mistakes(in: chapter)
    #expect(mistakes.count > 2)
    var open: [String: Mistake] = [:]
    let state = try folder.read(chapter.statePath)
    for (number, mistake) in mistakes.enumerated() {
      let path = "Chapters/\(chapter.folder)/Mistake\(number).swift"
      try folder.write(try source(mistake, number: number, in: state), to: path)
      open[path] = mistake
    }
    // Some errors are found only where there are no others.
    for _ in 1...2 where !open.isEmpty {
      let lines = try await TestCompiler().diagnostics(
        for: (chapter.paths + open.keys.sorted()).map { folder.url.appendingPathComponent($0) },
        module: "Chapter")
      let errors = CompileErrorAnalyzer(
        log: BuildLog(lines: lines, root: folder.url), chapter: chapter,
        surroundings: folder.context
      ).errors
      for (path, mistake) in open {
        guard let error = errors.first(where: { $0.position.file == path }) else { continue }
        open[path] = nil
        let meaning = (error.explanation ?? "").replacing(/\.swift:\d+/, with: ".swift")
        #expect(
          meaning == mistake.explanation,
          "\(mistake.function.joined(separator: " ")):\n\(mistake.code)\n\(error.message)")
      }
    }
    #expect(open.values.map(\.code) == [], "This compiles.")
  }
}
