internal import Commands
internal import Curriculum
internal import Foundation
internal import Lab
internal import Platform

/// The measurements behind `bench`.
struct Bench {
  let surroundings: Surroundings

  /// The program that does the chapter's work which is measured, built beforehand.
  func runner(of chapter: Chapter) async throws -> URL {
    try await Grader(surroundings).runner(for: chapter).get()
  }

  /// The chapter whose reference is measured as processes.
  static var replication: Chapter { Curriculum.chapters[3] }

  /// What needs no more than the build that is there.
  func ownParts() async throws -> [BenchReport.Part] {
    [
      .init(title: "graders", figures: try await graders()),
      .init(title: "clusters in the simulator", figures: try await clusters()),
      .init(title: "pictures", figures: try await pictures()),
      .init(title: "how it grows", figures: try await growth()),
    ]
  }

  /// The compiler that builds here, such as "Swift 6.3.1".
  func toolchain() async throws -> String {
    let lines = try await run("swift", ["--version"])
    let version = lines.lazy.compactMap { $0.firstMatch(of: /Swift version (\S+)/) }.first
    guard let version else { throw Trouble("swift does not say which version it is.") }
    return "Swift \(version.1)"
  }

  /// How long a child takes for so much work of the reference, its start included; what it says.
  func pace(chapter number: Int, _ work: [String]) async throws -> (Duration, [String]) {
    guard let chapter = Curriculum.chapter(number) else { return (.zero, []) }
    let runner = try await runner(of: chapter)
    let start = ContinuousClock.now
    let lines = try await run(
      runner.path, ["pace", "\(number)", "--subject", "solution"] + work)
    return (ContinuousClock.now - start, lines)
  }

  /// Runs a program of the PATH to its end, and hands back what it printed.
  ///
  /// - Throws: `Trouble`, with the lines that say why, where it fails.
  @discardableResult
  func run(
    _ program: String, _ words: [String], in folder: URL? = nil
  ) async throws -> [String] {
    let name = URL(fileURLWithPath: program).lastPathComponent
    let progress = Progress("\(name) \(words.joined(separator: " ")) …", on: surroundings.screen)
    defer { progress.end() }
    var child = surroundings.program(program, words, in: folder)
    child.environment["CHAPTER"] = nil
    let (lines, end) = try await child.output()
    guard end == .exited(0) else {
      throw Trouble(
        "\(name) \(words[0]) failed:\n" + Self.telling(lines).joined(separator: "\n"))
    }
    return lines
  }

  /// The lines of a program that failed which tell why: the errors and the tests that failed, or
  /// the last lines where it names none. At most 20.
  static func telling(_ lines: [String]) -> [String] {
    let errors = lines.filter { $0.contains("error:") || $0.contains("✘") }
    return errors.isEmpty ? lines.suffix(20) : Array(errors.prefix(20))
  }

  /// Hands `body` an empty folder that is gone afterwards.
  func withFolder<Result>(_ body: (URL) async throws -> Result) async throws -> Result {
    let folder = FileManager.default.temporaryDirectory
      .appendingPathComponent("workbook-bench-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    return try await body(folder)
  }
}

extension Tools {
  static func bench(
    _ arguments: Arguments, _ surroundings: Surroundings
  ) async throws -> Int32 {
    let isAll = arguments.has("--all")
    let isCluster = arguments.has("--cluster")
    guard !isAll || !isCluster else {
      throw UsageError("--all measures what --cluster does as well.")
    }
    let bench = Bench(surroundings: surroundings)
    var parts: [BenchReport.Part] = []
    if !isCluster { parts += try await bench.ownParts() }
    if isCluster || isAll {
      parts.append(.init(title: "servers as processes", figures: try await bench.nodes()))
      if bench.canWrite {
        parts.append(
          .init(
            title: "`redis-benchmark -c 1000 -d 3`",
            figures: try await bench.besideRedis() + bench.reads()))
        // A million writes take minutes.
        if isAll {
          parts.append(.init(title: "snapshots", figures: try await bench.snapshots()))
        }
      } else {
        surroundings.screen.complain(
          "There is no redis-benchmark here: how many writes a second servers take is left out.")
      }
    }
    if isAll { parts.append(.init(title: "builds", figures: try await bench.builds())) }
    let report = BenchReport(
      machine: .current, toolchain: try await bench.toolchain(), build: BenchReport.ownBuild,
      parts: parts)
    let screen = surroundings.screen
    if arguments.has("--json") {
      screen.say(try report.json)
    } else {
      screen.say(report.lines(style: screen.style))
    }
    if arguments.has("--record") {
      let old = try Recorded.figures.lines(in: surroundings)
      try Recorded.figures.put(report.markdown(keeping: old), in: surroundings)
    }
    return 0
  }
}
