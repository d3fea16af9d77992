package import Contracts
internal import Curriculum
package import Foundation
internal import Grading
internal import Platform
package import Tracing

/// The program that links a chapter and runs the learner's code: always a child of another.
///
/// Each chapter has one of its own. So no chapter waits until another is built, and none is stopped
/// by one that does not compile.
package protocol ChapterRunner {
  static var chapter: LinkedChapter { get }

  /// A page for a browser that shows a run; nil where the chapter has no servers to show.
  static func page(of trace: Trace) -> Data?

  /// A page for a browser that shows a history of clients; nil as above.
  static func page(of history: [ClientOperation]) throws -> Data?

  /// Does what is asked for, where that is to host a server and not to judge one; and then ends.
  static func runServerCommand(_ words: [String])
}

extension ChapterRunner {
  package static func page(of trace: Trace) -> Data? { nil }
  package static func page(of history: [ClientOperation]) throws -> Data? { nil }
  package static func runServerCommand(_ words: [String]) {}

  package static func main() {
    ProcessGuard.enableLineBuffering()
    var words = Array(CommandLine.arguments.dropFirst())
    if words.count >= 2, words[0] == "--load" {
      chapter.load(library: words[1])
      words.removeFirst(2)
      // With nothing else to do, this was a test of whether the library can be loaded.
      if words.isEmpty { exit(0) }
    }
    GraderCache.enable(besideExecutable: CommandLine.arguments.first)
    runServerCommand(words)
    ProcessGuard.exitWhenStdinCloses()
    ProcessGuard.limit(memory: 2 << 30, fileSize: StepRunner.outputLimit)
    guard let request = RunnerRequest(words) else { fail(RunnerRequest.usage, code: 64) }
    let options = request.options
    do {
      switch request.verb {
      case .check: check(request)
      case .explore: try show(grader(for: request).explore(options), for: request)
      case .simulate: try show(grader(for: request).simulate(options), for: request)
      case .pace: try show(grader(for: request).benchmark(options), for: request)
      case .search: try search(request)
      case .judge: try checkLinearizability(request)
      case .rules: printRules(request)
      }
      exit(0)
    } catch {
      fail("\(error)", code: 70)
    }
  }

  private static func check(_ request: RunnerRequest) -> Never {
    guard let step = request.step, let report = request.options["report"] else {
      fail(RunnerRequest.usage, code: 64)
    }
    let checks = grader(for: request).checks(
      for: step, extraRuns: request.options.number("runs", default: 0))
    if checks.isEmpty { fail(RunnerRequest.usage, code: 64) }
    checks.runAndExit(reportPath: report) { trace in
      guard let folder = request.options["pictures"] else { return nil }
      let name = "\(step).html"
      let file = URL(fileURLWithPath: folder).appendingPathComponent(name)
      try? FileManager.default.createDirectory(
        at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
      // The verdict is complete without its picture.
      guard (try? page(of: trace)?.write(to: file, options: .atomic)) != nil else { return nil }
      return "\(StepRunner.pagesDirectory)/\(name)"
    }
  }

  /// Writes the lines of a run that is shown and not judged.
  private static func show(_ run: RunOutput?, for request: RunnerRequest) throws {
    guard let run else {
      fail("there is nothing to show of chapter \(request.chapter) in this build", code: 69)
    }
    for line in try run.writeFiles(request.options, using: Self.self) { print(line) }
  }

  /// Writes what the chapter's judge says of the clients of a run, whose history is in a file.
  private static func checkLinearizability(_ request: RunnerRequest) throws {
    let file = URL(fileURLWithPath: request.options["history"] ?? "")
    let clients = try JSONDecoder().decode(ClientHistory.self, from: Data(contentsOf: file))
    guard
      let lines = try grader(for: request).checkLinearizability(
        clients, width: request.options.width)
    else {
      fail("there is no judge in chapter \(request.chapter) of this build", code: 69)
    }
    for line in lines { print(line) }
  }

  /// Writes each line as soon as it is known, since a search takes long; exits with 1 if it finds a
  /// breach.
  private static func search(_ request: RunnerRequest) throws {
    let isRight = try grader(for: request)
      .modelCheck(request.options, clock: { MonotonicClock.nanoseconds }, report: { print($0) })
    guard let isRight else {
      fail("there is nothing to search in chapter \(request.chapter) of this build", code: 69)
    }
    if !isRight { exit(1) }
  }

  /// Writes the heading of a step, or of each step of the chapter, and below it each rule once.
  private static func printRules(_ request: RunnerRequest) {
    let grader = grader(for: request)
    let style = TextStyle(width: request.options.width, usesColor: false)
    let steps = Curriculum.chapter(request.chapter)?.steps ?? []
    for step in steps where (request.step ?? step.number) == step.number {
      var seen: Set<String> = []
      let lines = grader.checks(for: step.number, extraRuns: 0).map(\.rule)
        .filter { seen.insert($0.id).inserted }
        .flatMap { style.wrapped("- \($0.statement) (\($0.section))", indent: 2, hanging: 4) }
      for line in [step.heading] + lines + [""] { print(line) }
    }
  }

  /// What judges and shows the code in question.
  private static func grader(for request: RunnerRequest) -> any ChapterGrader.Type {
    chapter.grader(request.target)
  }
}

/// Ends the process, and says why.
package func fail(_ message: String, code: Int32) -> Never {
  Terminal.standardError.write(message + "\n")
  exit(code)
}

/// What another program asks this one to do.
struct RunnerRequest {
  enum Verb: String { case check, explore, simulate, search, pace, judge, rules }

  static let usage = """
    usage: runner check STEP --subject learner|solution --report FILE
                  [--pictures FOLDER]
                  [--runs N]
           runner explore STEP --subject … --seed S --tasks N --width W
           runner explore CHAPTER --subject … --seed S --model NAME --width W
           runner simulate CHAPTER --subject … --seed S --servers N --faults NAME --width W
                  [--keep FAULTS] [--lose MESSAGES] [--by-hand FAULTS]
                  [--as story|diagram] [--trace FILE] [--html FILE]
                  [--svg FILE] [--from MS] [--to MS] [--history FILE]
           runner simulate CHAPTER --subject … --part NAME --width W
           runner search CHAPTER --subject … --seconds S [--depth D] --width W
           runner pace CHAPTER --subject … --runs N --seconds S [--servers N] [--trace all]
           runner pace 4 --subject … --commands N [--servers N]
           runner pace 4 --subject … --events N --html FILE
           runner pace 6 --subject … --operations N
           runner records CHAPTER --subject … --in FOLDER
           runner judge CHAPTER --subject … --history FILE --width W
           runner rules STEP|CHAPTER --subject … --width W
    Put `--load LIBRARY` first to use a compiled submission as the learner's code.
    """

  let verb: Verb
  let chapter: Int
  /// Nil where the whole chapter is meant.
  let step: String?
  let target: GradingTarget
  let options: RunOptions

  init?(_ words: [String]) {
    guard words.count >= 2, words.count % 2 == 0, let verb = Verb(rawValue: words[0]) else {
      return nil
    }
    self.verb = verb
    var values: [String: String] = [:]
    for index in stride(from: 2, to: words.count, by: 2) {
      guard words[index].hasPrefix("--") else { return nil }
      values[String(words[index].dropFirst(2))] = words[index + 1]
    }
    options = RunOptions(values)
    guard let subject = GradingTarget(rawValue: values["subject", default: "learner"]),
      let number = Int(words[1].prefix { $0 != "." })
    else { return nil }
    self.target = subject
    chapter = number
    step = words[1].contains(".") ? words[1] : nil
  }
}
