import Curriculum
import Foundation
import Grading
import Platform
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Two copies of the workbook. Chapter 1 of the older one has other comments and step titles.
private struct Copies {
  static let tasks = Curriculum.chapters[0]
  static let backup = ".workbook/backups/update-2026-11-20T21-15-07"

  let old, new: TestWorkbook
  let skeleton: String

  init() throws {
    (old, new) = (try TestWorkbook(), try TestWorkbook())
    skeleton = try new.read(Self.tasks.statePath)
    for path in [Self.tasks.solutionPath, Self.tasks.stepsPath, Self.tasks.statePath] {
      try old.write(Self.aged(old.read(path)), to: path)
    }
  }

  static func aged(_ text: String) -> String {
    text.replacing("/// Reads", with: "/// Fetches").replacing("Sequential awaits", with: "In turn")
  }

  /// Returns today's skeleton of chapter 1, with `code` before step 1.1's `todo`.
  func started(_ code: String) -> String {
    skeleton.replacing("todo(\"1.1 ", with: "\(code)\n    todo(\"1.1 ")
  }

  func start(_ code: String) throws {
    try old.write(Self.aged(started(code)), to: Self.tasks.statePath)
  }

  func update(with evaluator: any SubmissionEvaluator = FakeEvaluator()) async -> Int32 {
    await new.run("update --from \(old.url.path)", with: evaluator)
  }

  func updateWithCompiler() async throws -> Int32 {
    await new.run("update --from \(old.url.path)", in: try new.withProducts())
  }

  func git(_ commands: String...) async throws {
    for command in commands {
      let words = "-c user.name=Ada -c user.email=ada@example.com \(command)".components(
        separatedBy: " ")
      let output = try await old.context.program("git", words).output()
      try #require(output.status == .exited(0), "\(output.lines)")
    }
  }

  var output: String { new.output.text.collapsingWhitespace }

  func remove() { for workbook in [old, new] { workbook.remove() } }
}

extension TestWorkbook {
  fileprivate func contents(of folder: String) -> [String: Data] {
    let files = list(folder).map {
      ($0, try? Data(contentsOf: url.appending(path: "\(folder)/\($0)")))
    }
    return Dictionary(uniqueKeysWithValues: files).compactMapValues(\.self)
  }
}

@Suite(.concurrent) struct UpdateTests {
  private let path = Copies.tasks.statePath
  private let helper = "Chapters/01-Tasks/More/My helpers.swift"

  @Test(arguments: ["_ = help()", "let unfinished: Int = names"])
  func `an answer is merged and backed up, even if it doesn't compile`(_ code: String) async throws
  {
    let copies = try Copies()
    defer { copies.remove() }
    let original = "\u{FEFF}" + Copies.aged(copies.started(code)).replacing("\n", with: "\r\n")
    try copies.old.write(original, to: path)
    try copies.old.write("func help() -> Int { 1 }\n", to: helper)
    let before = copies.old.contents(of: ".")
    #expect(
      try await code.contains("unfinished")
        ? copies.updateWithCompiler() == 0 : copies.update() == 0)
    let expected = copies.started(code)
    #expect(try Data(contentsOf: copies.new.context.url(path)) == Data(expected.utf8))
    #expect(try copies.new.read(helper) == "func help() -> Int { 1 }\n")
    #expect(
      copies.new.contents(of: Copies.backup) == before.filter { [path, helper].contains($0.key) })
    #expect(copies.old.contents(of: ".") == before)
    #expect(copies.output.contains("Chapter 1: merged. Your original files are backed up in"))
  }

  @Test func `the learner's own tests come along, and whatever they replace is backed up`()
    async throws
  {
    let copies = try Copies()
    defer { copies.remove() }
    let starter = "Tests/Experiments/03-Elections/Experiments.swift"
    try copies.old.write("edited", to: starter)
    try copies.old.write("added", to: "Tests/Experiments/04-Replication/More/Mine.swift")
    try copies.old.write("", to: "Chapters/Examples/Lock.swift")
    try copies.new.write("provided", to: starter)
    #expect(await copies.update() == 0)
    #expect(copies.new.contents(of: "Tests") == copies.old.contents(of: "Tests"))
    #expect(try copies.new.read("\(Copies.backup)/replaced/\(starter)") == "provided")
    #expect(copies.output.contains("Copied your tests") && !copies.output.contains("Examples"))
  }

  @Test func `a later update never reverts an experiment that's newer in this folder`() async throws
  {
    let copies = try Copies()
    defer { copies.remove() }
    let path = "Tests/Experiments/01-Tasks/Experiments.swift"
    /// Edits the file in either folder, updates, and returns what the new folder has.
    func update(old: String? = nil, new: String? = nil) async throws -> String {
      if let old { try copies.old.write(old, to: path) }
      if let new { try copies.new.write(new, to: path) }
      #expect(await copies.update() == 0)
      return try copies.new.read(path)
    }
    #expect(try await update(old: "starter", new: "starter") == "starter")
    #expect(try await update(old: "edited there") == "edited there")
    #expect(try await update(new: "edited here") == "edited here")
    #expect(try await update(old: "edited there again") == "edited here")
    #expect(copies.output.contains("Kept this folder's \(path)"))
  }

  @Test func `a chapter that wasn't started keeps the new files`() async throws {
    let copies = try Copies()
    defer { copies.remove() }
    try copies.new.write("new work", to: path)
    #expect(await copies.update() == 0)
    #expect(try copies.new.read(path) == "new work")
    #expect(copies.output.hasPrefix("No chapter was started"))
    #expect(!copies.new.exists(".workbook"))
  }

  @Test func `running it again finishes an interrupted update, and then changes nothing`()
    async throws
  {
    let copies = try Copies()
    defer { copies.remove() }
    try copies.start("_ = names")
    try copies.old.write("func help() {}\n", to: helper)
    try copies.new.write(copies.started("_ = names"), to: path)
    #expect(await copies.update() == 0)
    #expect(copies.new.exists(helper))
    let before = ["Chapters", ".workbook"].map(copies.new.contents)
    #expect(await copies.update() == 0)
    #expect(["Chapters", ".workbook"].map(copies.new.contents) == before)
    #expect(copies.output.contains("Chapter 1: already up to date."))
  }

  @Test func `work in the new folder is replaced only after a reset`() async throws {
    let copies = try Copies()
    defer { copies.remove() }
    try copies.start("_ = names")
    try copies.old.write("// old helper", to: helper)
    try copies.new.write("new work", to: path)
    try copies.new.write("// new helper", to: helper)
    #expect(await copies.update() == 1)
    #expect(copies.output.contains("Chapter 1: skipped, because you've also edited it"))
    #expect(try [path, helper].map(copies.new.read) == ["new work", "// new helper"])
    #expect(await copies.new.run("reset 1") == 0)
    #expect(await copies.update() == 0)
    #expect(
      try [path, helper].map(copies.new.read) == [copies.started("_ = names"), "// old helper"])
    #expect(try copies.new.read("\(Copies.backup)-2/replaced/\(helper)") == "// new helper")
    #expect(copies.output.contains("Replaced \(helper)."))
  }

  @Test(arguments: [
    ("Store.swift", "// Mine.", "the new version has its own Store.swift"),
    ("Mine.swift", "public struct KeyValueStore {}", "the merged code wouldn't compile"),
    ("Mine.swift", "// größer", "Mine.swift isn't valid UTF-8"),
  ])
  func `a chapter that can't be merged is copied as is`(
    _ name: String, _ text: String, _ reason: String
  ) async throws {
    let copies = try Copies()
    defer { copies.remove() }
    // Make Store.swift new in this version, by moving its code out of the older one's way.
    let folder = "09-Snapshots"
    for root in ["Chapters", "Solutions"] {
      let store = "\(root)/\(folder)/Store.swift"
      let given = "\(root)/\(folder)/Given.swift"
      let code = try copies.old.read(store).replacing("KeyValueStore", with: "OldStore")
      try copies.old.write(
        copies.old.read(given).replacing("KeyValueStore", with: "OldStore") + code, to: given)
      try FileManager.default.removeItem(at: copies.old.url.appending(path: store))
    }
    try text.write(
      to: copies.old.url.appending(path: "Chapters/\(folder)/\(name)"), atomically: true,
      encoding: .isoLatin1)
    #expect(try await copies.updateWithCompiler() == 0)
    #expect(copies.output.contains("Chapter 9: copied as is, because \(reason)"))
    let copied: [String: Data] = copies.new.contents(of: "Chapters/\(folder)")
    for (name, data) in copies.old.contents(of: "Chapters/\(folder)") {
      #expect(copied[name] == data)
    }
  }

  @Test func `a chapter that was copied as is can be merged by the next update`() async throws {
    let (copies, newest) = (try Copies(), try TestWorkbook())
    defer {
      copies.remove()
      newest.remove()
    }
    try copies.start("if names.isEmpty {")
    #expect(await copies.update() == 0)
    #expect(try copies.new.read(path) == copies.old.read(path))
    try copies.new.write(Copies.aged(copies.started("_ = names")), to: path)
    #expect(
      await newest.run("update --from \(copies.new.url.path)") == 0)
    #expect(try newest.read(path) == copies.started("_ = names"))
  }

  @Test(arguments: [true, false])
  func `a chapter that was copied as is can be merged in place, unless a step would break`(
    _ keepsPassing: Bool
  ) async throws {
    let copies = try Copies()
    defer { copies.remove() }
    try copies.start("if names.isEmpty {")
    #expect(await copies.update() == 0)
    let repaired: String = Copies.aged(copies.started("_ = names"))
    try copies.new.write(repaired, to: path)
    let evaluator = FakeEvaluator(passes: { keepsPassing || $1.contains("In turn") })
    #expect(await copies.new.run("update 1", with: evaluator) == (keepsPassing ? 0 : 1))
    guard keepsPassing else { return #expect(try copies.new.read(path) == repaired) }
    #expect(try copies.new.read(path) == copies.started("_ = names"))
    let backups: [String: Data] = copies.new.contents(of: ".workbook/backups/01-Tasks")
    #expect(Array(backups.values) == [Data(repaired.utf8)])
    #expect(await copies.new.run("update 1") == 0)
    #expect(copies.output.hasSuffix("Chapter 1 is already up to date."))
  }

  @Test func `a spare copy of an answer in the old folder doesn't stop the update`() async throws {
    let copies = try Copies()
    defer { copies.remove() }
    try copies.start("_ = names")
    try copies.old.write(copies.skeleton, to: "Notes/State.swift")
    #expect(await copies.update() == 0)
    #expect(try copies.new.read(path) == copies.started("_ = names"))
  }

  @Test func `saved data is copied, but two clusters are never mixed`() async throws {
    let copies = try Copies()
    defer { copies.remove() }
    let copied = ["way", "hints.json", "finale/S1/log", "backups/01-Tasks/a.swift"]
    let own = ["cluster/S2/log", "backups/01-Tasks/b.swift"]
    for name in copied + ["cluster/S1/log", "doctor.txt"] {
      try copies.old.write(name, to: ".workbook/\(name)")
    }
    for name in own + [".incomplete/S1/log"] { try copies.new.write(name, to: ".workbook/\(name)") }
    #expect(await copies.update() == 0)
    #expect(
      copies.new.contents(of: ".workbook")
        == Dictionary(uniqueKeysWithValues: (copied + own).map { ($0, Data($0.utf8)) }))
    #expect(copies.output.contains("Kept this folder's own .workbook/cluster."))
  }

  @Test func `nothing changes if the compiler doesn't work`() async throws {
    let copies = try Copies()
    defer { copies.remove() }
    try copies.start("_ = names")
    // This context has no built modules.
    #expect(await copies.update(with: ToolchainEvaluator()) == 1)
    #expect(copies.new.errors.text.hasPrefix("Can't run the compiler"))
    #expect(try copies.new.read(path) == copies.skeleton)
  }

  @Test func `a merge that breaks a passing step isn't used`() async throws {
    let copies = try Copies()
    defer { copies.remove() }
    try copies.start("_ = names")
    let evaluator = FakeEvaluator(passes: { $0.number != "1.4" || $1.contains("In turn") })
    #expect(await copies.update(with: evaluator) == 0)
    #expect(copies.output.contains("copied as is, because the merged code wouldn't pass step 1.4"))
    #expect(try copies.new.read(path) == copies.old.read(path))
  }

  @Test func `a Git conflict is left in the old folder, with a pointer to the fix`() async throws {
    let copies = try Copies()
    defer { copies.remove() }
    try copies.start("\n<<<<<<< ours\n=======\n_ = names\n>>>>>>> theirs")
    #expect(await copies.update() == 1)
    #expect(copies.output.contains("State.swift has a Git conflict marker"))
    #expect(try copies.new.read(path) == copies.skeleton)
    for line in ["check 1", "reset 1.1", "diff 1"] { #expect(await copies.old.run(line) == 1) }
    #expect((copies.old.output.text + copies.old.errors.text).ranges(of: "Updating.md").count == 3)
  }

  @Test func `a renamed chapter folder is reported`() async throws {
    let copies = try Copies()
    defer { copies.remove() }
    try copies.old.move("Chapters/01-Tasks", to: "Chapters/01-Done")
    #expect(await copies.update() == 1)
    #expect(copies.output.contains("Didn't copy Chapters/01-Done"))
  }

  @Test(.enabled(if: FileManager.default.isExecutableFile(atPath: "/usr/bin/git")))
  func `Git reveals a stash, and the starter files from before a pull or a rename`() async throws {
    let copies = try Copies()
    defer { copies.remove() }
    let solution = Copies.tasks.solutionPath
    try await copies.git("init", "add .", "commit -m Old")
    try copies.old.write(copies.new.read(solution), to: solution)
    try await copies.git("commit -am New")
    try copies.start("_ = names")
    try await copies.git("stash", "stash apply")
    for file in [path, solution] {
      try copies.old.write(copies.old.read(file).replacing("waiters", with: "queue"), to: file)
    }
    #expect(await copies.update() == 0)
    let merged = try copies.new.read(path)
    #expect(merged.contains("var queue") && !merged.contains("var waiters"))
    #expect(!merged.contains("/// Fetches"))
    #expect(copies.output.contains("has a Git stash"))
  }

  @Test func `the source must be another workbook`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("update --from \(workbook.url.path)/Chapters/..") == 2)
    #expect(await workbook.run("update --from \(workbook.url.path)/Chapters") == 1)
    let errors = workbook.errors.text.collapsingWhitespace
    #expect(errors.contains("is this workbook.") && errors.contains("isn't a whole workbook."))
  }

  @Test(arguments: Curriculum.chapters.map(\.number))
  func `every line of a chapter belongs to exactly one chunk`(_ number: Int) throws {
    for path in try #require(Curriculum.chapter(number)).solutionPaths {
      let text = try String(
        contentsOf: TestWorkbook.repositoryRoot.appending(path: path), encoding: .utf8)
      let file = SourceFile(text)
      let chunks = SourceChunk.split(base: file, learner: file, upstream: file).learner
      #expect(chunks.flatMap { $0.comments + $0.code } == SourceFile(text).lines)
      #expect(chunks.flatMap(\.comments).allSatisfy { $0.isEmpty || $0.trimmed.hasPrefix("//") })
    }
  }
}
