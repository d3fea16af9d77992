internal import Curriculum
internal import Feedback
internal import Foundation
internal import Grading
internal import Platform

/// Times one step's `swift test` after an edit, compared with the same command in an empty package.
struct TestLoop {
  private enum Edit: String {
    case body = "a function's body"
    case method = "a new method"
  }

  private static let rounds: Int = 5
  private static let step: String = "3.2"

  let bench: Bench
  let clone: CommandContext
  /// The directory in which to create the empty package.
  let folder: URL

  private var chapter: Chapter { Curriculum.chapters[2] }
  private var empty: CommandContext { clone.withRoot(folder.appending(path: "Empty")) }

  func metrics() async throws -> [Metric] {
    try FileManager.default.createDirectory(at: empty.root, withIntermediateDirectories: true)
    try await bench.run("swift", ["package", "init", "--type", "library"], in: empty.root)
    return [
      try await measure(.body, environment: ["CHAPTER=3"], target: 2.5),
      try await measure(.method, environment: ["CHAPTER=3"], target: nil),
      try await measure(.body, environment: [], target: 3),
      try await measure(.method, environment: [], target: nil),
    ]
  }

  /// Alternates between the two packages. The first round builds them, so it doesn't count.
  private func measure(_ edit: Edit, environment: [String], target: Double?) async throws -> Metric
  {
    let command: [String] = environment + ["swift", "test", "--filter", Self.step]
    var baselines: [Duration] = []
    var times: [Duration] = []
    for round in 0...Self.rounds {
      let code: String = "func answer() -> Int { \(FeedbackLoop.uniqueNumber()) }\n"
      try empty.write(code, to: "Sources/Empty/Empty.swift")
      baselines.append(try await time(["swift", "test"], in: empty))
      try save(methodCount: edit == .method ? round : 0)
      times.append(try await time(command, in: clone))
    }
    let baseline: Duration = Array(baselines.dropFirst()).median
    let time: Duration = Array(times.dropFirst()).median
    return Metric(
      "`\(command.joined(separator: " "))`, \(edit.rawValue)",
      .ratio(time / baseline, to: "empty package"), .seconds(time),
      .seconds(baseline, label: "empty package"), target: target.map { .atMost($0) },
      table: "Edit to a step's test")
  }

  /// Each round needs one more method, since renaming one recompiles much less.
  private func save(methodCount: Int) throws {
    var code: String = try FeedbackLoop.editing(step: Self.step, in: clone.solution(of: chapter))
    for number in 0..<methodCount {
      code += "\nextension State {\n  func helper\(number)() {}\n}\n"
    }
    try clone.write(code, to: chapter.statePath)
  }

  private func time(_ command: [String], in package: CommandContext) async throws -> Duration {
    try await ContinuousClock().measure { try await bench.run("env", command, in: package.root) }
  }
}
