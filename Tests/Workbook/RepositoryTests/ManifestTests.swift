import Curriculum
import Foundation
import Grading
import Platform
import Testing

/// Checks the manifest as SwiftPM evaluates it.
@Suite(.concurrent) struct ManifestTests {
  private struct Manifest: Decodable {
    struct Target: Decodable {
      let name: String
      let path: String?
      let type: String
      let exclude: [String]
      /// Each dependency's kind, with its name and condition.
      let dependencies: [[String: [String?]]]

      var folder: String { path ?? "\(type == "test" ? "Tests" : "Sources")/\(name)" }
    }

    let targets: [Target]
  }

  private func manifest(setting variable: String) async throws -> Manifest {
    // The usual build folder is locked while the tests run.
    let scratch: URL = URL.temporaryDirectory.appending(path: "workbook-\(UUID())")
    defer { try? FileManager.default.removeItem(at: scratch) }
    let command: [String] =
      ["-u", "OWN_TESTS", "-u", "CHAPTER", "-u", "SOLUTION", variable]
      + ["swift", "package", "--scratch-path", scratch.path, "dump-package"]
    let lines: Locked<[String]> = Locked([])
    let status: ProcessExit = try await ChildProcess(
      executable: URL(fileURLWithPath: "/usr/bin/env"), arguments: command,
      environment: ProcessInfo.processInfo.environment, directory: Repository.root
    ).run { line in lines.withLock { $0.append(line) } }
    try #require(status == .exited(0), "\(lines.value)")
    let json: String = lines.value.drop { $0 != "{" }.joined()
    return try JSONDecoder().decode(Manifest.self, from: Data(json.utf8))
  }

  /// Every runner that links a chapter is relinked by `swift test` after an edit.
  @Test func `only one of a chapter's runners links the learner's code`() async throws {
    let targets: [Manifest.Target] = try await manifest(setting: "SOLUTION=0").targets
    let runners: [Manifest.Target] = targets.filter { $0.name.contains(/Runner\d\d/) }
    let expected: [String] = Curriculum.chapters.flatMap {
      [$0.runnerName, $0.bareRunnerName, $0.bareServerRunnerName]
    }
    #expect(Set(runners.map(\.name)) == Set(expected))
    try #require(!runners.isEmpty)
    for runner in runners {
      let names: [String] = runner.dependencies.flatMap(\.values).joined().compactMap(\.self)
      #expect(names.contains { $0.hasPrefix("Chapter") } != runner.name.hasPrefix("Bare"))
    }
  }

  /// Xcode's test button may build only what the tests depend on.
  @Test(arguments: ["com.apple.dt.Xcode", "com.apple.Terminal"])
  func `the chapters' tests depend on their runners only in Xcode`(_ app: String) async throws {
    let targets: [Manifest.Target] = try await manifest(setting: "__CFBundleIdentifier=\(app)")
      .targets
    let tests: Manifest.Target = try #require(targets.first { $0.name == "ChapterTests" })
    let names: [String] = tests.dependencies.flatMap(\.values).joined().compactMap(\.self)
    let runners: Set<String> = Set(Curriculum.chapters.map(\.runnerName))
    #expect(runners.intersection(names) == (app.hasSuffix("Xcode") ? runners : []))
  }

  @Test func `a chapter's grader modules are the ones that its runner links`() async throws {
    let targets: [Manifest.Target] = try await manifest(setting: "SOLUTION=0").targets
    for chapter in Curriculum.chapters {
      let runner: Manifest.Target = try #require(
        targets.first { $0.name == chapter.bareRunnerName })
      let linked: [String] = runner.dependencies.flatMap(\.values).joined().compactMap(\.self)
      // `Dashboard` only draws pages.
      #expect(Set(linked).subtracting(["Dashboard"]) == Set(chapter.graderModules))
    }
  }

  /// SwiftPM doesn't recompile a module when an indirect dependency changes.
  @Test(arguments: ["OWN_TESTS=1", "SOLUTION=0"])
  func `every target depends directly on what it imports`(_ variable: String) async throws {
    let targets: [Manifest.Target] = try await manifest(setting: variable).targets
    let modules: Set<String> = Set(targets.map(\.name))
    try #require(modules.count > 50)
    for target in targets {
      let imports: [String] = try Repository.swiftFiles(in: target.folder).filter { file in
        !target.exclude.contains { "\(file.path)/".hasPrefix("\(target.folder)/\($0)/") }
      }.flatMap { try $0.text.captures(of: #"(?m)^(?:@\S+ )*(?:\w+ )?import (\w+)$"#) }
      let declared: [String] = target.dependencies.flatMap(\.values).joined().compactMap(\.self)
      #expect(modules.intersection(imports).subtracting(declared) == [], "\(target.name)")
    }
  }
}
