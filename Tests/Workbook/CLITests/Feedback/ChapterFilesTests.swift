import Curriculum
import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Which files belong to a chapter, and how the commands treat the ones that a learner adds.
@Suite(.concurrent) struct ChapterFilesTests {
  private let tasks = Curriculum.chapters[0]
  private let folder = "Chapters/01-Tasks"

  /// Returns the source files of the package's only target, relative to the target's folder.
  private func sourcesAccordingToSwiftPM(in context: CommandContext) async throws -> [String] {
    struct Description: Decodable {
      struct Target: Decodable { let sources: [String] }
      let targets: [Target]
    }
    // Warnings go to standard error, which `output()` would mix into the JSON.
    let command = "swift package describe --type json >description.json"
    let (lines, status) = try await context.program("sh", ["-c", command]).output()
    try #require(status == .exited(0), "\(lines)")
    let json = Data(try context.read("description.json").utf8)
    return try JSONDecoder().decode(Description.self, from: json).targets.flatMap(\.sources)
  }

  @Test func `a chapter has exactly the files that SwiftPM compiles`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let manifest = try String(
      contentsOf: TestWorkbook.repositoryRoot.appendingPathComponent("Package.swift"),
      encoding: .utf8)
    let excluded = try #require(manifest.firstMatch(of: /exclude: \["README.md".*\]/)).0
    try workbook.write(
      """
      // swift-tools-version: 6.3
      import PackageDescription
      let package = Package(name: "a", targets: [.target(name: "A", path: "\(folder)", \(excluded))])
      """, to: "Package.swift")
    try workbook.addLeftovers(to: folder)
    let subfolders = """
      sub sub/deeper sub/.hidden figures sub/figures x.swift a.bundle a.c a.docc a.metal a.nib \
      a.playground a.storyboard a.xcassets a.xcdatamodel a.xcdatamodeld a.xcmappingmodel \
      a.xcprivacy a.xcstrings a.xcworkspace a.xib ../../outside
      """
    for name in subfolders.split(separator: " ") {
      try workbook.write("", to: "\(folder)/\(name)/File.swift")
    }
    // These names must differ from the folders above even on a case-insensitive file system.
    for name in ["Upper.SWIFT", "swift", "b.C", "a.h", "two words.swift", "#a.swift", "a.b.swift"] {
      try workbook.write("", to: "\(folder)/\(name)")
    }
    try workbook.link("\(folder)/Dangling.swift", to: "nowhere")
    try workbook.link("\(folder)/Linked.swift", to: "../02-Counter/State.swift")
    try workbook.link("\(folder)/linked", to: "../../outside")

    var context = workbook.context
    context.environment = ProcessInfo.processInfo.environment
    let sources = try await sourcesAccordingToSwiftPM(in: context).map { "\(folder)/\($0)" }
    #expect(sources.contains("\(folder)/linked/File.swift"))
    #expect(context.files(of: tasks).allPaths == sources.sorted())
    #expect(context.swiftFiles(in: folder) == sources.sorted())
    #expect(Submission(chapter: tasks, context: context).files.keys.sorted() == sources.sorted())
  }

  @Test func `leftovers change no command's output, and cause no build`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context = try workbook.withProducts()
    _ = try await ProgramBuilder(context).bareRunner(for: tasks)
    func outputs() async -> String {
      let start = workbook.output.text.count
      for line in ["check 1.1", "diff 1", "reset 1", "", "board --json"] {
        _ = await workbook.run(line, in: context)
      }
      return String(workbook.output.text.dropFirst(start))
    }
    let before = await outputs()
    for path in [folder, "Chapters/02-Counter"] { try workbook.addLeftovers(to: path) }
    try workbook.write("", to: "Solutions/01-Tasks/.State.swift.swp")
    #expect(await outputs() == before)
    #expect(before.contains("not implemented yet") && workbook.errors.text.isEmpty)
    #expect(workbook.builds.count == 1)
  }

  @Test func `the only leftovers that Git shows are copies that break the build`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try FileManager.default.copyAsCurrentUser(
      TestWorkbook.repositoryRoot.appendingPathComponent(".gitignore"),
      to: workbook.url.appendingPathComponent(".gitignore"))
    try workbook.addLeftovers(to: folder)
    try workbook.write("", to: "\(folder)/State 2.swift")
    _ = try await workbook.context.program("git", ["init", "-q"]).output()
    let arguments = ["ls-files", "--others", "--exclude-standard", folder]
    let (lines, _) = try await workbook.context.program("git", arguments).output()
    #expect(lines == ["\(folder)/State 2.swift", tasks.statePath])
  }

  @Test func `the scratch copy gets none of the mentor's stray files`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.addLeftovers(to: folder)
    for name in ["notes.c", "README.md"] { try workbook.write("", to: "\(folder)/\(name)") }
    _ = try ScratchCopy.shared(root: workbook.url)
    #expect(workbook.list(".build/copy/\(folder)") == ["README.md", "State.swift"])
  }

  @Test func `watch regrades when a file is added, saved, renamed, or removed`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    // Each of these states has its own message, and none needs a build.
    try workbook.write("", to: tasks.statePath)
    let watch = Task { await workbook.run("watch 1") }
    defer { watch.cancel() }
    func expect(_ text: String, after change: () throws -> Void) async throws {
      let start = workbook.output.text.count
      try change()
      try await waitUntil { workbook.output.text.dropFirst(start).contains(text) }
    }
    try await waitUntil { workbook.output.text.contains("Watching \(folder).") }
    try await expect("old/main.swift") { try workbook.write("", to: "\(folder)/old/main.swift") }
    try await expect("old/main.swift") { try workbook.write(" ", to: "\(folder)/old/main.swift") }
    try await expect("new/main.swift") { try workbook.move("\(folder)/old", to: "\(folder)/new") }
    try await expect("is empty") { try workbook.delete("\(folder)/new") }
  }

  @Test func `reset keeps the files that the learner added, and says so`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write("// mine", to: "\(folder)/Helpers/Queue.swift")
    #expect(await workbook.run("reset 1") == 0)
    #expect(workbook.output.text.contains("still compiled:\n  \(folder)/Helpers/Queue.swift\n"))
    #expect(try workbook.read("\(folder)/Helpers/Queue.swift") == "// mine")
  }

  @Test(arguments: ["", "Chapters/01-Tasks", ".."])
  func `the command that restores a backup works where reset was run`(_ path: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let name = "Ada's $HOME (2)"
    try workbook.write("my work", to: "\(name)/\(tasks.statePath)")
    try workbook.move("Solutions", to: "\(name)/Solutions")
    var context = workbook.context.withRoot(workbook.url.appendingPathComponent(name))
    context.currentDirectory = context.root.appendingPathComponent(path)
    #expect(await workbook.run("reset 1", in: context) == 0)
    let command = try #require(workbook.output.text.firstMatch(of: /\n  (cp .*)/)).1
    try context.write("my later work", to: tasks.statePath)
    let shell = context.program("sh", ["-c", String(command)], in: context.currentDirectory)
    #expect(try await shell.output().status == .exited(0))
    #expect(try context.read(tasks.statePath) == "my work")
    let copies: [String] = workbook.list(name).filter { $0.contains(/replaced\..*\/State/) }
    #expect(try copies.map(context.read) == ["my later work"])
  }
}
