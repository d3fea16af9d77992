internal import Curriculum
internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// Times the workbook's commands in a fresh clone and compares them with a baseline.
///
/// Most targets are 1.4 times the median of three runs, so noise passes and a doubling fails.
struct FeedbackLoop {
  /// The grader that's edited before `certify 4.5` is timed.
  static let graderPath =
    "Sources/Curriculum/04-Replication/Graders/Histories/NetworkProperties.swift"

  private static let baselineCommand = "swiftc main.swift -o m && ./m"
  private static let baselineProgram = """
    func answer() async -> Int { 42 }
    let task = Task { await answer() }
    let value = await task.value
    print(value)

    """

  let bench: Bench
  /// An empty directory for the baseline program and the clone.
  let folder: URL

  private var clock: ContinuousClock { .continuous }
  private var clone: CommandContext { bench.context.withRoot(folder.appending(path: "workbook")) }
  /// What `workbook` means to a learner who has put it on the `PATH`.
  private var executable: String { PathScript(root: clone.root).file.path }

  func sections() async throws -> [BenchReport.Section] {
    try Data(Self.baselineProgram.utf8).write(to: folder.appendingPathComponent("main.swift"))
    // The first compilation may have to fill the module cache.
    _ = try await timeBaseline()
    let defaultBuild: [Metric] = try await measureDefaultBuild()
    let testLoop: [Metric] =
      try await TestLoop(bench: bench, clone: clone, folder: folder).metrics()
    let earlierRetries: Int = bench.retryCount.value
    var swiftBuild: [Metric] = try await bench.retrying(after: SwiftPMCrash.self, measureSwiftBuild)
    let crashes: Int = bench.retryCount.value - earlierRetries
    swiftBuild.append(.errors("SwiftPM crashes that were retried", count: crashes))
    return [
      .init(title: "feedback loop", figures: defaultBuild + testLoop),
      .init(title: "feedback loop with Swift Build", figures: swiftBuild),
    ]
  }

  private func measureDefaultBuild() async throws -> [Metric] {
    let baseline = try await median(runs: 5, timeBaseline)
    let coldStart = try await timeFirstResult()
    let firstTest: Duration = try await timeChapterTest()
    let firstSimulation: Duration = try await timeWorkbook("simulate", "4", "--solution")
    let (tasks, replication) = (Curriculum.chapters[0], Bench.replicationChapter)
    return [
      Metric("baseline: `\(Self.baselineCommand)`", .seconds(baseline, digits: 3), table: "Task"),
      Metric(
        "clone to first result", .ratio(coldStart / baseline, to: "baseline", digits: 0),
        .seconds(coldStart), target: .atMost(493), table: "Task"),
      Metric(
        "first `CHAPTER=3 swift test`",
        .ratio(firstTest / coldStart, to: "first result", digits: 2), .seconds(firstTest),
        target: .atMost(1.12), table: "Task"),
      Metric(
        "first `simulate 4 --solution`",
        .ratio(firstSimulation / coldStart, to: "first result", digits: 2),
        .seconds(firstSimulation), target: .atMost(0.39), table: "Task"),
      try await compare("`CHAPTER=3 swift test`", rounds: 5, target: 32, timeChapterTest),
      try await compare("`swift run workbook check 1.1`", rounds: 5, target: 12.5) {
        try edit(step: "1.1", chapter: tasks)
        return try await timeWorkbook("check", "1.1")
      },
      try await measureWatch(step: "1.1", chapter: tasks, target: 4.5),
      try await measureWatch(step: "4.4", chapter: replication, target: 7),
      try await WatchBenchmark(bench: bench, clone: clone).firstResult(),
      try await measureCheck("4.4", of: replication, editing: "4.4", target: 7.8),
      try await measureCheck("4", of: replication, editing: "4.4", target: 33),
      // Chapter 10 is the slowest to grade.
      try await measureCheck("10", of: Curriculum.chapters[9], editing: "10.3", target: 69),
      try await measure(.wrongAnswer),
      try await measure(.awaitingLoop),
      try await measure(.printing),
      try await measureCertify(),
    ]
  }

  // MARK: - Measurements

  private func timeFirstResult() async throws -> Duration {
    let arguments = ["clone", "--quiet", bench.context.root.path, clone.root.path]
    let cloneTime = try await time("git", arguments, in: folder)
    try edit(step: "1.1", chapter: Curriculum.chapters[0])
    return try await cloneTime + timeWorkbook("check", "1.1")
  }

  private func timeChapterTest() async throws -> Duration {
    try edit(step: "3.1", chapter: Curriculum.chapters[2])
    return try await time("env", ["CHAPTER=3", "swift", "test"], in: clone.root)
  }

  /// Times the same loop with the build system that's the default from Swift 6.4 on.
  private func measureSwiftBuild() async throws -> [Metric] {
    let option: [String] = ["--build-system", "swiftbuild"]
    let replication: Chapter = Bench.replicationChapter
    // This comes first, because it makes `executable` start Swift Build's programs.
    let run = try await compare("`swift run workbook check 4.4`", rounds: 3, target: 31) {
      try edit(step: "4.4", chapter: replication)
      return try await time(
        "swift", ["run"] + option + ["workbook", "check", "4.4"], in: clone.root)
    }
    return [
      run,
      try await measureCheck("4.4", of: replication, editing: "4.4", target: 7.1),
      try await compare("`workbook hint 1.1`", rounds: 5, target: 0.84) {
        try await time(executable, ["hint", "1.1"], in: clone.root)
      },
      try await compare("`CHAPTER=1 swift test`", rounds: 3, target: 44) {
        try edit(step: "1.1", chapter: Curriculum.chapters[0])
        return try await time("env", ["CHAPTER=1", "swift", "test"] + option, in: clone.root)
      },
    ]
  }

  /// Warms up, then alternates between the baseline and `measure` and compares their medians.
  ///
  /// Because the runs alternate, a change in the machine's load affects both medians.
  private func compare(
    _ command: String, rounds: Int, target: Double, _ measure: () async throws -> Duration
  ) async throws -> Metric {
    _ = try await measure()
    var baselines: [Duration] = []
    let time = try await median(runs: rounds) {
      baselines.append(try await timeBaseline())
      return try await measure()
    }
    return Metric(
      "edit to result: \(command)", .ratio(time / baselines.median, to: "baseline"),
      .seconds(time), .seconds(baselines.median, label: "baseline", digits: 3),
      target: .atMost(target), table: "Edit to result")
  }

  /// Measures the time from an edit until a chapter, or one of its steps, has been graded.
  private func measureCheck(
    _ selection: String, of chapter: Chapter, editing step: String, target: Double
  ) async throws -> Metric {
    let rounds: Int = selection == step ? 5 : 3
    return try await compare("`workbook check \(selection)`", rounds: rounds, target: target) {
      try edit(step: step, chapter: chapter)
      return try await time(executable, ["check", selection], in: clone.root)
    }
  }

  /// Measures the time from an edit until a learner's answer gets the verdict that it should.
  private func measure(_ answer: TimedAnswer) async throws -> Metric {
    let name: String = "`workbook check \(answer.step)`, \(answer.summary)"
    let check = bench.makeProcess(executable, ["check", answer.step, "--json"], in: clone.root)
    let solution: ReferenceSolution = try clone.solution(of: answer.chapter)
    return try await compare(name, rounds: 3, target: answer.target) {
      let code: String = answer.code(from: solution, marker: Self.uniqueNumber())
      try clone.write(code, to: answer.chapter.statePath)
      return try await clock.measure { try await answer.requireVerdict(in: check.output().lines) }
    }
  }

  /// Measures the time from a save until a running `watch` reports that the step passed.
  private func measureWatch(step: String, chapter: Chapter, target: Double) async throws -> Metric {
    try edit(step: step, chapter: chapter)
    return try await WatchBenchmark(bench: bench, clone: clone).watching(step) { lines in
      try await Self.waitUntilPassed(step, output: &lines)
      return try await compare("`watch \(step)`", rounds: 5, target: target) {
        try edit(step: step, chapter: chapter)
        return try await clock.measure { try await Self.waitUntilPassed(step, output: &lines) }
      }
    }
  }

  /// Reads the output of `watch` up to the end of its next result.
  ///
  /// - Throws: `WorkbookError` if the step didn't pass. Without this check, a compile error would
  ///   look like a very fast result, because it's reported before grading starts.
  static func waitUntilPassed(
    _ step: String, output lines: inout AsyncStream<String>.Iterator
  ) async throws {
    var linesRead: [String] = []
    while let line = await lines.next() {
      linesRead.append(line)
      guard line.hasPrefix("Watching ") else { continue }
      if linesRead.contains(where: { $0.contains("✓ \(step) ") }) { return }
      break
    }
    try Task.checkCancellation()
    throw WorkbookError(
      "`watch \(step)` didn't report a pass:\n"
        + Bench.relevantLines(linesRead).joined(separator: "\n"))
  }

  /// Times `certify` for one step after a grader edit, relative to grading the whole chapter.
  private func measureCertify() async throws -> Metric {
    // These two runs build the tools and warm the cache.
    _ = try await timeWorkbook("certify", "4.5")
    _ = try await timeWorkbook("check", "4", "--solution")
    let checkTime = try await median(runs: 3) { try await timeWorkbook("check", "4", "--solution") }
    let grader: String = try clone.read(Self.graderPath)
    let number = Self.uniqueNumber()
    try clone.write(grader + "\nfunc edit\(number)() -> Int { \(number) }\n", to: Self.graderPath)
    let time = try await timeWorkbook("certify", "4.5")
    return Metric(
      "`certify 4.5`", .ratio(time / checkTime, to: "`check 4 --solution`"), .seconds(time),
      target: .atMost(21), table: "Grader edit to result")
  }

  // MARK: - Edits

  /// Saves the reference solution as the learner's file, with a new statement in `step`.
  private func edit(step: String, chapter: Chapter) throws {
    let edited = try Self.editing(step: step, in: clone.solution(of: chapter))
    try clone.write(edited, to: chapter.statePath)
  }

  /// Returns the solution with a unique statement at the start of `step`.
  ///
  /// - Throws: `WorkbookError` if the solution has no function for the step.
  static func editing(step: String, in source: ReferenceSolution) throws -> String {
    guard let targetRegion = source.regions.first(where: { $0.step == step }) else {
      throw WorkbookError("Can't edit step \(step): Steps.md doesn't list it.")
    }
    return source.replacingBodies { region in
      (region.body == targetRegion.body ? ["\(region.indent)_ = String(\(uniqueNumber()))"] : [])
        + source.lines[region.body]
    }
  }

  /// Returns a random number, so that no cache, even from an earlier run, has seen the edit.
  static func uniqueNumber() -> Int { .random(in: 0...Int.max) }

  // MARK: - Timing

  private func timeBaseline() async throws -> Duration {
    try await time("sh", ["-c", Self.baselineCommand], in: folder)
  }

  private func timeWorkbook(_ arguments: String...) async throws -> Duration {
    try await time("swift", ["run", "workbook"] + arguments, in: clone.root)
  }

  private func time(_ program: String, _ arguments: [String], in folder: URL) async throws
    -> Duration
  {
    try await clock.measure { try await bench.run(program, arguments, in: folder) }
  }

  private func median(runs: Int, _ measure: () async throws -> Duration) async throws -> Duration {
    var times: [Duration] = []
    for _ in 0..<runs { times.append(try await measure()) }
    return times.median
  }
}
