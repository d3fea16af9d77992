internal import Contracts
internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform
internal import Simulator
package import Tracing

/// An executable that links one chapter and runs the learner's code. It's always a child process.
///
/// Each chapter has its own runner, so a chapter that doesn't compile can't block the others.
package protocol RunnerMain {
  static var chapter: LinkedChapter { get }

  /// The renderer for HTML pages, or nil if the chapter has none.
  static var renderer: (any PageRenderer)? { get }

  /// If the command is `node` or `records`, runs it and exits. Otherwise, does nothing.
  static func runServerCommand(_ arguments: [String])
}

extension RunnerMain {
  package static var renderer: (any PageRenderer)? { nil }
  package static func runServerCommand(_ arguments: [String]) {}

  /// Runs a `RunnerRequest`. A leading `--load LIBRARY` loads the learner's code from a library.
  ///
  /// `--arguments FILE` reads the arguments from a JSON array, for an editor's debugger.
  package static func main() {
    ProcessGuard.enableLineBuffering()
    var arguments = Array(CommandLine.arguments.dropFirst())
    if arguments.count == 2, arguments[0] == "--arguments" {
      guard let data = FileManager.default.contents(atPath: arguments[1]),
        let stored = try? JSONDecoder().decode([String].self, from: data)
      else { fail("Can't read the arguments in \(arguments[1]).", code: 66) }
      arguments = stored
    }
    if arguments.count >= 2, arguments[0] == "--load" {
      chapter.load(library: arguments[1])
      arguments.removeFirst(2)
      // Without a command, the caller only wants to know whether the library loads.
      if arguments.isEmpty { exit(0) }
    }
    let request = RunnerRequest(arguments)
    if let request, request.options[.debug] == nil { Watchdog.start(cpuLimit: request.cpuLimit) }
    runServerCommand(arguments)
    guard let request else { fail(usage, code: 64) }
    if let modules = Curriculum.chapter(request.chapter)?.graderModules {
      GraderCache(runner: CommandLine.arguments[0], modules: modules)?.enable()
    }
    // A debugger owns the process's standard input, and ends the process itself.
    if request.options[.debug] == nil { ProcessGuard.exitWhenStdinCloses() }
    let isReplay = request.options[.replay] != nil
    ProcessGuard.limit(
      memory: 2 << 30,
      fileSize: isReplay ? StepLauncher.replayOutputLimit : StepLauncher.outputLimit)
    do {
      let polling = PollingRecord()
      let output: RunOutput? = try polling.keep {
        try run(request, with: chapter.grader(request.target))
      }
      guard let output else {
        fail("Chapter \(request.chapter) doesn't support this command.", code: 69)
      }
      for line in try output.writeFiles(request.options, using: renderer) { print(line) }
      if request.command == .simulate, polling.hasPolled { print("Note: \(PollingRecord.note)") }
      exit(0)
    } catch {
      fail("\(error)", code: 70)
    }
  }

  /// Returns a request's output, or nil if the chapter doesn't support it.
  private static func run(
    _ request: RunnerRequest, with grader: any ChapterGrader.Type
  ) throws -> RunOutput? {
    let options = request.options
    switch request.command {
    case .check: check(request, with: grader)
    case .rules: return .lines(rules(request, grader: grader))
    case .waiting: return .lines(stepsWaiting(for: request, grader: grader))
    case .explore: return try (grader as? any ExplorationProvider.Type)?.explore(options)
    case .simulate:
      RunLog.start(.simulating)
      return try (grader as? any SimulationProvider.Type)?.simulate(options)
    case .pace: return try (grader as? any BenchmarkProvider.Type)?.benchmark(options)
    case .puzzles:
      guard let provider = grader as? any PuzzleProvider.Type, let path = options[.report] else {
        return nil
      }
      try provider.playPuzzles { report in
        try JSONEncoder().encode(report).write(to: URL(fileURLWithPath: path), options: .atomic)
      }
      return .lines([])
    case .judge:
      guard let checker = grader as? any HistoryChecker.Type else { return nil }
      let data = try Data(contentsOf: URL(fileURLWithPath: options[.history] ?? ""))
      let history = try JSONDecoder().decode(ClientHistory.self, from: data)
      return .lines(try checker.checkLinearizability(history, width: options.width))
    case .search:
      guard let checker = grader as? any ModelCheckProvider.Type else { return nil }
      // With CPU time as its clock, the search goes just as deep on a busy machine.
      let thread = WatchedThread.current
      // Model checking is slow, so print each line as soon as it's ready.
      let isSafe = try checker.modelCheck(
        options, clock: { Int64(thread.cpuSeconds * 1e9) }, report: { print($0) })
      exit(isSafe ? 0 : 1)
    case .records: return nil
    }
  }

  private static func check(_ request: RunnerRequest, with grader: any ChapterGrader.Type) -> Never
  {
    let options = request.options
    guard let step = request.step, let report = options[.report] else { fail(usage, code: 64) }
    let reference: Any.Type? =
      options[.withoutSolution] == nil ? chapter.state(.solution) as? Any.Type : nil
    var checks = ReferenceServer.$state.withValue(reference) {
      grader.checks(for: step, extraRuns: options.number(.runs, default: 0))
    }
    if checks.isEmpty { fail("This runner has no step \(step).", code: 64) }
    if options[.engines] != nil { checks = checks.filter(\.isEngine) }
    if let id = options[.rule] { checks = checks.filter { $0.rules.contains { $0.id == id } } }
    if let last = options[.unlockedBy].flatMap(StepID.init(prefixOf:)) {
      checks = checks.filter { $0.laterStep.map { $0 <= last } ?? false }
    }
    if let trial = options[.trial] {
      if let index = Int(trial) { checks = Array(checks.dropFirst(index).prefix(1)) }
      checks = checks.map { $0.withoutShrinking() }
    }
    if let run = options[.debug].flatMap(Int.init) {
      RunLog.start(.debugging(run: run))
    } else {
      RunLog.start(options[.replay].flatMap(Int.init).map(RunLog.Mode.replaying) ?? .grading)
    }
    let steps: [Step] = Curriculum.chapters.flatMap(\.steps)
    checks.runAndExit(reportPath: report, steps: steps, code: options.style.code) { trace in
      guard let folder = options[.pictures].map(URL.init(fileURLWithPath:)) else { return nil }
      try? FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
      let file = folder.appendingPathComponent("\(step).html")
      // Failing to write the page doesn't affect the result.
      guard (try? renderer?.page(of: trace).write(to: file, options: .atomic)) != nil else {
        return nil
      }
      return "\(StepLauncher.pagesDirectory)/\(file.lastPathComponent)"
    }
  }

  private static func stepsWaiting(for request: RunnerRequest, grader: any ChapterGrader.Type)
    -> [String]
  {
    guard let step = request.step,
      let last = request.options[.unlockedBy].flatMap(StepID.init(prefixOf:))
    else { fail(usage, code: 64) }
    let earlier: [Step] = Curriculum.chapter(request.chapter)?.steps.filter { $0.id < step } ?? []
    return earlier.filter { other in
      grader.checks(for: other.id, extraRuns: 0).compactMap(\.laterStep)
        .contains { step <= $0 && $0 <= last }
    }.map(\.number)
  }

  /// Returns the heading and the distinct rules of each requested step, or only the IDs.
  private static func rules(_ request: RunnerRequest, grader: any ChapterGrader.Type) -> [String] {
    let style: TextStyle = request.options.style
    let steps = Curriculum.chapter(request.chapter)?.steps ?? []
    return steps.filter { (request.step ?? $0.id) == $0.id }.flatMap { step -> [String] in
      let rules = StepRules(grader.checks(for: step.id, extraRuns: 0))
      if request.options[.format] == "ids" { return rules.ids }
      return [step.heading] + rules.lines(style: style) + [""]
    }
  }
}

private let usage =
  "USAGE: runner [--load <library>] <command> <chapter-or-step> [--<option> <value> ...]"

/// Prints a message to standard error and exits.
package func fail(_ message: String, code: Int32) -> Never {
  Terminal.standardError.write(message + "\n")
  exit(code)
}
