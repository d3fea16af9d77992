import Curriculum
import Foundation
import Testing

@testable import Grading
@testable import SwiftSource

/// The rules of the project's layout. Where a text differs from the floors here, these count.
@Suite(.concurrent) struct RepositoryLayoutTests {
  @Test(.requiresUntouchedChapters) func `the top level holds six names, dot files besides`() throws
  {
    let names = try FileManager.default.contentsOfDirectory(atPath: Repository.root.path)
      .filter { !$0.hasPrefix(".") && $0 != "Package.resolved" }
    #expect(
      Set(names) == ["Package.swift", "README.md", "Chapters", "Sources", "Tests", "Solutions"])
  }

  @Test func `the package depends on no other`() throws {
    let manifest = try String(
      contentsOf: Repository.root.appendingPathComponent("Package.swift"), encoding: .utf8)
    #expect(!manifest.contains(".package("))
  }

  /// What each module may import of this house: what stands on lower floors.
  private static let allowedImports: [String: Set<String>] = [
    "Curriculum": ["Lab", "Simulator", "Contracts", "Raft"],
    "Raft": [],
    "Contracts": ["Raft"],
    "Platform": [],
    "Solutions": ["Contracts", "Raft"],
    "Simulator": ["Platform", "Contracts", "Raft"],
    "Lab": ["Simulator", "Platform", "Contracts", "Raft"],
    "RaftLab": ["Lab", "Simulator", "Platform", "Contracts", "Raft"],
    "Running": ["Curriculum", "Lab", "Platform", "Contracts"],
    "Live": ["Running", "Lab", "Simulator", "Platform", "Contracts", "Raft"],
    "Runner": ["Live", "Running", "Contracts"],
    "Commands": ["Curriculum", "Lab", "Platform", "Contracts"],
    "workbook": ["Commands"],
    "tools": [
      "Commands", "Live", "Curriculum", "RaftLab", "Lab", "Simulator", "Platform", "Contracts",
      "Raft",
    ],
  ]

  /// What a module of the chapters' may import: what is graded there may build on the chapter that
  /// it continues, and on no other.
  private static func allowedImports(ofChapterIn module: String) -> Set<String>? {
    guard let chapter = Curriculum.chapters.first(where: { module == "Curriculum\($0.digits)" })
    else { return nil }
    let continued = chapter.predecessor.flatMap(Curriculum.chapter)
    return Set(continued.map { ["Curriculum\($0.digits)"] } ?? []).union([
      "Curriculum", "RaftLab", "Lab", "Simulator", "Platform", "Contracts", "Raft",
    ])
  }

  /// What comes with the toolchain.
  private static let toolchain: Set<String> = [
    "Foundation", "Dispatch", "RegexBuilder", "Synchronization", "_Concurrency",
  ]

  private static let system: Set<String> = ["Glibc", "Musl", "Darwin"]

  /// The modules that live in the real world.
  private static let impureModules: Set<String> = [
    "Platform", "Commands", "workbook", "tools", "Running", "Runner",
  ]

  @Test func `an import only goes down`() {
    for file in Repository.swiftFiles(in: "Sources", "Solutions") {
      guard
        let below = Self.allowedImports[file.module]
          ?? Self.allowedImports(ofChapterIn: file.module)
      else {
        Issue.record("\(file.path) is in a room that the picture of the floors does not have")
        continue
      }
      for name in imports(of: file) where !Self.toolchain.contains(name) {
        let isChapter = name.wholeMatch(of: /(Chapter|Solution|Curriculum)\d\d/) != nil
        let isAllowed =
          below.contains(name) || (isChapter && file.module == "Runner")
          || (Self.system.contains(name) && file.module == "Platform")
        #expect(isAllowed, "\(file.path) imports \(name)")
      }
    }
  }

  @Test func `the picture for maintainers shows what stands on what`() throws {
    let page = try String(
      contentsOf: Repository.root.appendingPathComponent("Solutions/CHANGING.md"), encoding: .utf8)
    let picture = try #require(page.firstMatch(of: /```text\n((?:.|\n)*?)```/)).1.split(
      separator: "\n")
    let names = picture.compactMap { $0.split(separator: " ").first.map(String.init) }
    #expect(Set(names + ["Solutions"]) == Set(Self.allowedImports.keys))
    for (place, name) in names.enumerated() {
      #expect(Self.allowedImports[name]?.isDisjoint(with: names[..<place]) == true, "\(name)")
    }
  }

  private func imports(of file: Repository.File) -> [String] {
    file.lines.compactMap { line in
      let words = line.split(separator: " ").drop { $0.hasPrefix("@") }
      guard let place = words.firstIndex(of: "import"), place <= words.startIndex + 1,
        place + 1 < words.endIndex
      else { return nil }
      return String(words[place + 1].prefix { $0 != "." })
    }
  }

  @Test func `files have at most 300 lines, and lines at most 100 columns`() {
    for file in Repository.swiftFiles(in: "Sources", "Solutions", "Tests") {
      #expect(file.lines.count <= 301, "\(file.path)")
      for (number, line) in file.lines.enumerated() where line.count > 100 {
        // A string that tests hold word for word may be as long as it is.
        #expect(file.path.hasPrefix("Tests/"), "\(file.path):\(number + 1)")
      }
    }
  }

  @Test func `functions have at most 70 lines`() {
    for file in Repository.swiftFiles(in: "Sources", "Solutions", "Tests")
    where file.lines.count > 70 {
      for function in SourceFile(file.text).functions {
        let lines = (function.tokens.last?.line ?? function.line) - function.line + 1
        #expect(lines <= 70, "\(file.path):\(function.line) \(function.name)")
      }
    }
  }

  /// A list of checks may be longer than a function: each check in it stands by itself.
  @Test func `checks have at most 70 lines`() throws {
    var checks = 0
    for file in Repository.swiftFiles(in: "Sources") {
      let lines = file.lines
      for start in lines.indices where lines[start].hasPrefix("    Check(") {
        let end = lines[start...].firstIndex { ["    }", "      })", "  }"].contains($0) }
        #expect(try #require(end) - start < 70, "\(file.path):\(start + 1)")
        checks += 1
      }
    }
    #expect(checks > 50)
  }

  @Test(.requiresUntouchedChapters) func `a skeleton has at most 180 lines`() {
    // What an earlier chapter has solved stands in files of its own, which is not written in.
    for file in Repository.swiftFiles(in: "Chapters") where file.path.hasSuffix("/State.swift") {
      #expect(file.lines.count <= 181, "\(file.path)")
    }
  }

  @Test func `time, chance and threads are handed in outside of Platform`() {
    // Where a module meets the real world on purpose, and says why at the place.
    let exceptions: [String: Set<String>] = [
      "Sources/Contracts/TaskHost.swift": ["handed-in.time"],
      "Sources/Simulator/RuntimeHooks.swift": ["isolation.walls"],
      // Only to find what is the same, within one process.
      "Sources/RaftLab/Search/ClusterSearch.swift": ["handed-in.chance"],
      "Sources/RaftLab/Search/SearchLives.swift": ["handed-in.chance"],
      "Sources/Simulator/Watchdog.swift": ["handed-in.time", "handed-in.threads"],
      "Sources/Lab/Checks/Examination.swift": ["isolation.ending"],
      "Sources/Lab/Examiner/Examiner.swift": ["handed-in.chance"],
      "Sources/Lab/Examiner/Examiner+Tests.swift": ["handed-in.chance"],
      "Sources/Curriculum/02-Counter/Outline/RealThreads.swift": ["handed-in.threads"],
      "Sources/Contracts/Todo.swift": ["isolation.ending"],
      // It calls a scenario of that name, and draws nothing itself.
      "Sources/Curriculum/03-Elections/Graders/ElectionScenario+Faults.swift": [
        "handed-in.chance"
      ],
    ]
    let files = Repository.swiftFiles(in: "Sources", "Solutions")
      .filter { !Self.impureModules.contains($0.module) && !$0.path.contains("/Live/Process/") }
    let sources = files.map { SourceFile($0.text) }
    let declared = Set(sources.flatMap { $0.functions.map(\.name) })
    var calls = 0
    for (file, source) in zip(files, sources) {
      for call in ForbiddenCalls.calls(in: source.tokens, declared: declared) {
        calls += 1
        // One thread alone touches what is unchecked there: the simulation's, or an event loop's.
        let isConfined =
          call.rule.id == "isolation.walls"
          && file.path.contains(#/Simulator/|RaftLab/(Cluster|Clients|Disks|Search)/|Live//#)
        #expect(
          isConfined || exceptions[file.path]?.contains(call.rule.id) == true,
          "\(file.path):\(call.line) \(call.spelling)")
      }
    }
    #expect(calls > 0, "The search should at least find the exceptions.")
  }

  @Test(.requiresUntouchedChapters)
  func `every chapter has its text, its hints, its skeleton and its reference`() {
    for chapter in Curriculum.chapters {
      for path in [
        "Chapters/\(chapter.folder)/README.md", chapter.hintsPath, chapter.statePath,
        chapter.solutionPath,
      ] {
        let size = (try? Data(contentsOf: Repository.root.appendingPathComponent(path)))?.count ?? 0
        #expect(size > 0, "\(path) is missing or empty")
      }
    }
  }

  @Test func `a chapter has one name, in every place that it needs`() throws {
    let chapters = Curriculum.chapters
    func folders(_ path: String) throws -> Set<String> {
      let names = try FileManager.default.contentsOfDirectory(
        atPath: Repository.root.appendingPathComponent(path).path)
      return Set(names.filter { $0.wholeMatch(of: /\d\d-\w+(\.md)?/) != nil })
    }
    let names = Set(chapters.map(\.folder))
    for path in ["Solutions", "Sources/Curriculum"] { #expect(try folders(path) == names) }
    #expect(try folders("Tests/Mutants") == Set(names.map { "\($0).md" }))
    let manifest = try String(
      contentsOf: Repository.root.appendingPathComponent("Package.swift"), encoding: .utf8)
    let contracts = Repository.swiftFiles(in: "Sources/Contracts").map(\.path)
    for chapter in chapters {
      #expect(manifest.contains("\"\(chapter.folder)\""))
      let contract = "Sources/Contracts/\(chapter.folder.dropFirst(3))Chapter.swift"
      #expect(contracts.contains(contract))
      let graders = Repository.swiftFiles(in: "Sources/Curriculum/\(chapter.folder)/Graders").map(
        \.text)
      for other in chapters
      where graders.contains(where: { $0.contains("import Curriculum\(other.digits)\n") }) {
        #expect(manifest.contains("\"\(chapter.folder)\": \"\(other.folder)\""))
      }
    }
  }

  @Test func `there is a test for every step of every chapter`() throws {
    for chapter in Curriculum.chapters {
      let file = Repository.root
        .appendingPathComponent("Tests/ChapterTests/Chapter\(chapter.number).swift")
      let text = try String(contentsOf: file, encoding: .utf8)
      for step in chapter.steps {
        #expect(
          text.contains(
            "@Test func `\(step.heading)`() async throws { try await grade(\"\(step.number)\") }"))
      }
      #expect(text.components(separatedBy: "@Test").count - 1 == chapter.steps.count)
    }
  }
}

extension Chapter {
  /// The number as modules have it: "03".
  fileprivate var digits: String { String(folder.prefix(2)) }
}
