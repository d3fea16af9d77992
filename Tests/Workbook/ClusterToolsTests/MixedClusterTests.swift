import Curriculum
import Foundation
import Grading
import Platform
import Server
import Synchronization
import Testing

@testable import CLI
@testable import ClusterTools
@testable import CommandSupport
@testable import Feedback

/// Clusters whose servers run different people's answers. `.ci/release finales` runs whole finales.
@Suite(.concurrent) struct MixedClusterTests {
  private let helper = LocalClusterTests()
  private let chapter = Curriculum.chapters[3]

  /// Gives each name a workbook inside `workbook`, with the solution to a chapter.
  private func addLearners(_ names: String..., to workbook: TestWorkbook, solving number: Int = 4)
    throws -> [String]
  {
    let chapter = try workbook.chapter(number)
    return try names.map { name in
      for path in ["Package.swift", "Solutions/.keep"] {
        try workbook.write("", to: "\(name)/\(path)")
      }
      for (path, text) in try chapter.solvedSources(in: workbook.context) {
        try workbook.write(text, to: "\(name)/\(path)")
      }
      return "\(workbook.url.path)/\(name)"
    }
  }

  private func owners(_ folders: [String], chapter: Int = 4, in workbook: TestWorkbook) throws
    -> [Answer.Owner]
  {
    var plan = try helper.plan(3, chapter: chapter)
    plan.code = .mixed(folders: folders, includesSolution: false)
    return try plan.owners(in: workbook.context)
  }

  @Test func `answers are dealt out in turn, and their names are inert`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    defer { try? FileManager.default.removeItem(at: helper.folder) }
    let folders = try addLearners("ada", "ben\u{1B}[2J", to: workbook)
    let answers = try owners(folders, in: workbook).map { owner in
      var answer = Answer.solution(of: chapter)
      answer.owner = owner
      return answer
    }
    let cluster = try LocalCluster(helper.plan(3), answers: answers)
    try await cluster.run {
      _ = try await helper.leader(of: cluster)
      let session = ClusterSession(cluster: cluster, style: .plain)
      helper.put("S1 ", forKey: "x", StoreClient(ports: cluster.clientPorts))
      #expect(try await eventually("a read") { try? await session.enter("get x") } == ["S1 "])
      #expect(try await session.enter("kill 3") == ["Killed: S3 (ada)."])
      #expect(try await session.enter("status")[2].hasPrefix(#"  S2 (ben\u{1B}[2J)  "#))
      #expect(cluster.view(of: 1).json.description.contains(#""owner":"ada""#))
    }
    #expect(cluster.namingOwners(in: "S1 exited: a/S1/log") == "S1 (ada) exited: a/S1/log")
  }

  @Test func `an exit is blamed on the server's owner`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    defer { try? FileManager.default.removeItem(at: helper.folder) }
    let folders = try addLearners("cem", to: workbook)
    let solution = Answer.solution(of: chapter)
    let broken = Answer(
      program: ChapterProgram(executable: URL(fileURLWithPath: "/usr/bin/false")), target: .learner,
      owner: try owners(folders, in: workbook)[0])
    let cluster = try LocalCluster(helper.plan(3), answers: [solution, solution, broken])
    let error = await #expect(throws: WorkbookError.self) { try await cluster.run {} }
    try await waitUntil { cluster.unexpectedExits.withLock { !$0.isEmpty } }
    let report = await cluster.failureReport(for: try #require(error))
      .joined(separator: " ").collapsingWhitespace
    #expect(report.contains("S3 (cem) ") && report.contains("check 4 --of \(folders[0])"))
  }

  @Test func `every answer that can't run is named before any server starts`()
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let folders = try addLearners("ada", "ben", "cem", to: workbook)
    try workbook.write(workbook.read(chapter.statePath), to: "ben/\(chapter.statePath)")
    try workbook.write("let x = nonsense", to: "cem/Chapters/\(chapter.folder)/Extra.swift")
    let line = "finale" + folders.map { " --of \($0)" }.joined()
    #expect(await workbook.run(line, in: try workbook.withProducts()) == 1)
    let errors = workbook.errors.text.collapsingWhitespace
    #expect(errors.contains("ben hasn't finished step 4.1 "))
    #expect(errors.contains("cem's answer doesn't compile.") && !errors.contains("ada"))
    #expect(!workbook.exists(".workbook/finale"))
  }

  @Test func `a single answer runs beside the solution`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let folders = try addLearners("ada", to: workbook)
    try workbook.write("let x = nonsense", to: "ada/Chapters/\(chapter.folder)/Extra.swift")
    let context: CommandContext = try workbook.withProducts()
    #expect(await workbook.run("finale --of \(folders[0]) --solution", in: context) == 1)
    #expect(workbook.errors.text.contains("ada's answer doesn't compile."))
  }

  @Test func `an answer that can't be graded isn't said to pass`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    defer { try? FileManager.default.removeItem(at: helper.folder) }
    let broken: Answer = Answer(
      program: ChapterProgram(executable: URL(fileURLWithPath: "/usr/bin/false")), target: .learner,
      owner: try owners(addLearners("cem", to: workbook), in: workbook)[0])
    let cluster = try LocalCluster(helper.plan(3), answers: [.solution(of: chapter), broken])
    let report: String = await cluster.failureReport(for: WorkbookError("No."))
      .joined(separator: " ").collapsingWhitespace
    #expect(report.contains("cem's answer couldn't be graded") && !report.contains("passes"))
  }

  @Test func `a failure is printed before anyone is graded`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    defer { try? FileManager.default.removeItem(at: helper.folder) }
    try workbook.writeScript("touch \(workbook.url.path.shellQuoted)/graded", to: "runner")
    let answer = Answer(
      program: ChapterProgram(executable: workbook.url.appending(path: "runner")), target: .learner,
      owner: try owners(addLearners("cem", to: workbook), in: workbook)[0])
    let cluster = try LocalCluster(helper.plan(3), answers: [.solution(of: chapter), answer])
    let console: Console = .capturing { text in
      if !workbook.exists("graded") { workbook.output.add(text) }
    }
    await cluster.reportFailure(WorkbookError("There is no leader."), on: console)
    #expect(workbook.exists("graded") && workbook.output.text == "\nThere is no leader.\n")
  }

  @Test func `a server's copy of a library keeps its line numbers`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    for name in ["chapter.so", "chapter.so.dSYM/lines"] {
      try workbook.write("", to: "entry/\(name)")
    }
    let program = ChapterProgram(
      executable: workbook.url, plugin: workbook.url.appending(path: "entry/chapter.so"))
    let copy: Answer = try Answer(program: program, target: .learner)
      .copied(to: workbook.url, number: 1)
    try workbook.delete("entry")
    let library: URL = try #require(copy.program.plugin)
    #expect(FileManager.default.fileExists(atPath: library.path + ".dSYM/lines"))
  }

  @Test func `folders with the same name are told apart by their paths`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let folders = try addLearners("ada/raft", "ben/raft", "cem", to: workbook)
    #expect(try owners(folders, in: workbook).map(\.name) == ["ada", "ben", "cem"])
  }

  @Test func `answers with different snapshot formats can't share a cluster`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let folders = try addLearners("ada", "ben", to: workbook, solving: 9)
    #expect(try owners(folders, chapter: 9, in: workbook).count == 2)
    let path = "ben/\(try workbook.chapter(9).statePath)"
    let signature = "func serialize() -> [UInt8] {"
    try workbook.write(
      workbook.read(path).replacing(signature, with: signature + " _ = 1;"), to: path)
    #expect(throws: WorkbookError.self) { try owners(folders, chapter: 9, in: workbook) }
  }

  @Test func `more answers than servers is a usage error, whose advice is accepted`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let line = "soak" + String(repeating: " --of nowhere", count: 6)
    #expect(await workbook.run(line) == 2)
    let option = try #require(workbook.errors.text.captures(of: #"Add (--servers \d)"#).first)
    #expect(await workbook.run("\(line) \(option)") == 1)
    #expect(workbook.errors.text.contains("nowhere doesn't exist."))
  }
}
