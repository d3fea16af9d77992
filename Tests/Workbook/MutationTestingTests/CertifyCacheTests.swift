import Curriculum
import Foundation
import Platform
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback
@testable import Grading
@testable import MutationTesting

/// The shortcuts that let `certify` skip work without missing anything.
@Suite(.concurrent) struct CertifyCacheTests {
  @Test func `only whole comment lines outside strings are ignored`() {
    let code = "let a = 1  // one\nlet b = \"\"\"\n  // text\n\n  \"\"\""
    #expect("/// Doc.\n\(code)\n\n  // \"\"\"\n// The end.\n".withoutCommentLines == code)
  }

  @Test func `grader sources include imported modules, but not unrelated chapters`() throws {
    let sources = GraderSources(
      context: CommandContext(root: TestWorkbook.repositoryRoot, console: .silent))
    let (tasks, replication) = (Curriculum.chapters[0], Curriculum.chapters[3])
    let roots = try sources.roots(for: replication)
    #expect(roots.contains("Sources/Simulation/RaftTesting"))
    #expect(roots.contains("Sources/Simulation/Linearizability"), "It's imported only indirectly.")
    #expect(roots.contains("Sources/Curriculum/03-Elections/Graders"))
    #expect(roots.contains("Sources/Curriculum/ShortTrack.swift"))
    #expect(roots.contains("Solutions/04-Replication"))
    #expect(!roots.contains { $0.contains("05-Disks") || $0 == "Sources/Server" })
    #expect(try !sources.roots(for: tasks).contains("Sources/Simulation/RaftTesting"))
    for root in roots {
      let path = TestWorkbook.repositoryRoot.appendingPathComponent(root).path
      #expect(FileManager.default.fileExists(atPath: path), "\(root)")
    }
  }

  @Test(arguments: ["WorkbookVersion", "Release", "PuzzleScreen", "PuzzleTable", "ChapterProblem"])
  func `raising the version or rewording a screen keeps the cached results`(_ name: String) throws {
    let sources = GraderSources(
      context: CommandContext(root: TestWorkbook.repositoryRoot, console: .silent))
    let file: String = try #require(
      sources.swiftFiles(under: "Sources").first { $0.hasSuffix("/\(name).swift") })
    let roots: [String] = try Curriculum.chapters.flatMap(sources.roots(for:))
    #expect(!roots.unique.flatMap(sources.swiftFiles(under:)).contains(file))
  }

  @Test func `editing any module that a grader uses invalidates both caches`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try FileManager.default.copyItem(
      at: TestWorkbook.repositoryRoot.appending(path: "Sources"),
      to: workbook.url.appending(path: "Sources"))
    let (chapter, sources) = (Curriculum.chapters[3], GraderSources(context: workbook.context))
    let roots = try sources.roots(for: chapter)
    func compile(_ module: String) throws { try workbook.write("\(UUID())", to: "\(module).o") }
    func relinkAndLookUp(orElse computed: String) throws -> String? {
      let runner = workbook.url.appending(path: "Runner").path
      try workbook.write("", to: "Runner")
      try FileManager.default.setAttributes([.modificationDate: Date() + 60], ofItemAtPath: runner)
      return GraderCache(runner: runner, modules: chapter.graderModules)?
        .value(named: "a") { computed }
    }
    try chapter.graderModules.forEach(compile)
    for module in chapter.graderModules {
      let root = try #require(try sources.folders(ofModule: module).first)
      let stamps = sources.stamps(of: roots)
      let file = try #require(sources.swiftFiles(under: root).first)
      try workbook.write(workbook.read(file) + "let edit = 1\n", to: file)
      #expect(sources.stamps(of: roots) != stamps, "\(module)")
      try compile(module)
      #expect(try relinkAndLookUp(orElse: module) == module)
      #expect(try relinkAndLookUp(orElse: "the learner's edit") == module)
    }
  }

  @Test func `a module whose sources can't be found is an error`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let error = #expect(throws: WorkbookError.self) {
      try GraderSources(context: workbook.context).roots(for: Curriculum.chapters[0])
    }
    #expect(error?.description.hasPrefix("Can't find the sources of Raft") == true)
  }

  @Test func `a placeholder affects the cache key, but a TODO comment doesn't`() throws {
    func digest(_ listing: String) throws -> String {
      try ReferenceSolution("func f() {\n  g()\n}", steps: "## 1.1 A\n### `f`\n\(listing)")
        .skeletonDigest
    }
    #expect(try digest("Do it.") == digest("Do it well."))
    #expect(try digest("Do it.") != digest("Do it.\n\nThe skeleton starts with an empty body."))
  }

  @Test func `cached results survive a torn write, and aren't shared between versions`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let location = workbook.url.appendingPathComponent("cache")
    try ResultCache<Int>(folder: location, version: "a").store(1, for: "one")
    try workbook.write(workbook.read("cache/a.jsonl") + "\n{\"key\":\"tw", to: "cache/a.jsonl")
    try ResultCache<Int>(folder: location, version: "a").store(3, for: "three")
    let cache = try ResultCache<Int>(folder: location, version: "a")
    #expect(cache["one"] == 1 && cache["two"] == nil && cache["three"] == 3)
    #expect(try ResultCache<Int>(folder: location, version: "b")["one"] == nil)
    for version in 1...20 { _ = try ResultCache<Int>(folder: location, version: "\(version)") }
    #expect(workbook.list("cache").count == 8)
  }

  @Test func `a stub keeps everything but the bodies that changed`() {
    func stub(_ text: String) -> String? {
      SourceFile(text).stubbingChanges(from: SourceFile("func a() { 1 }\nfunc b() {\n  2\n}"))
    }
    #expect(
      stub("var x = 0\nfunc a() { 1 }\nfunc b() {\n  func c() { 3 }\n  c()\n}  // b")
        == "var x = 0\nfunc a() { 1 }\nfunc b() { todo(\"stub\") }  // b")
    #expect(stub("func a() { 2 }\nfunc b() {\n  2\n}")?.hasPrefix("func a() { todo(") == true)
    // An earlier step could reject this body without running it, so it must not be stubbed.
    #expect(stub("func a() { Int.random(in: 1...2) }") == nil)
  }

  @Test(arguments: [
    ("- says: x", "M.md:3: 'says' needs a 'run' line before it"),
    ("- run: check 1", "M.md:3: a 'run' line needs a 'says' or 'shows' line after it"),
    ("- run: check 1\n- says: x\n- sasy: y", "M.md:5: unknown key 'sasy'"),
    ("- run: check 1\n- says: x\n- exit: one", "M.md:5: 'one' isn't an exit code"),
  ])
  func `an experiment that wouldn't check anything is an error`(
    _ attributes: String, _ error: String
  ) {
    let catalog = Catalog(
      "## Mutants\n### a: 1.1.r\n\(attributes)\n```diff f\n+ x\n```", file: "M.md")
    #expect(catalog.errors.map(\.description) == [error])
  }

  @Test func `an entry's base must be a variant`() {
    let diff = "```diff f\n+ x\n```"
    let catalog = Catalog(
      "## Mutants\n### a: 1.1.r\n- base: c\n\(diff)\n### b: 1.1.r\n- base: a\n\(diff)\n"
        + "## Variants\n### c: 1.1\n\(diff)", file: "M.md")
    #expect(catalog.mutants.map { catalog.base(of: $0)?.name } == ["c", nil, nil])
    #expect(catalog.errors.map(\.description) == ["M.md:7: b: unknown variant 'a'"])
  }

  @Test func `an entry can't start from both a variant and a folder`() {
    let catalog = Catalog(
      "## Mutants\n### a: 1.1.r\n- base: b\n- whole: folder\n"
        + "## Variants\n### b: 1.1\n```diff f\n+ x\n```", file: "M.md")
    #expect(
      catalog.errors.map(\.description) == ["M.md:2: a: 'base' and 'whole' can't be combined"])
  }

  @Test func `an experiment compares the exit code, phrases and quoted lines`() {
    var experiment = Experiment(command: "check 1", position: SourcePosition(file: "M.md", line: 1))
    experiment.phrases = ["two words"]
    func passes(_ code: Int32, _ output: String) -> Bool {
      experiment.mismatch(exitCode: code, output: output, quotedLines: ["  a line"]) == nil
    }
    #expect(passes(0, "two\n   words\n  a line"))
    #expect(!passes(1, "two words\n  a line"))
    #expect(!passes(0, "two\n  a line"))
    #expect(!passes(0, "two words\n  a line and more"))
  }
}
