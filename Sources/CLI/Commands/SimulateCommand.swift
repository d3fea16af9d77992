internal import Curriculum
internal import Foundation
internal import Grading

extension Subcommand {
  /// "3, 4 or 5".
  private static let clusterChapters = Curriculum.withFaults.choiceDescription

  static let simulate = Subcommand(
    name: "simulate", summary: "Shows your own code at work, in virtual time.",
    usage: [
      "1 [--solution]", "2 [--seed S] [--servers N] [--solution]",
    ]
      + Curriculum.withFaults.map {
        "\($0.number) [--seed S] [--servers N] [--faults NAME] [--diagram] [--html FILE] [--open]"
      } + [
        "3 [--keep FAULTS] [--lose MESSAGES] [--by-hand FAULTS] [--solution]",
        "3 [--trace FILE] [--svg FILE [--from MS] [--to MS]] [--solution]",
        "3 --live [--seed S] [--servers N] [--faults NAME] [--page PORT] [--open]",
        "4 --judge mine [--seed S] [--servers N] [--faults NAME]",
        "6 [--seed S] [--html FILE] [--open]", "N --of DIR …",
      ],
    arguments: Curriculum.chapters.compactMap { chapter in
      chapter.simulation.map { .init("\(chapter.number)", $0.summary) }
    },
    options: [
      .init("--seed S", "the run of this seed, the same every time"),
      .init("--servers N", "how many servers there are: 1 to 5, and 3 if you do not say"),
      .init(
        "--faults NAME",
        "what goes wrong: "
          + Curriculum.withFaults
          .map { "for \($0.number), " + $0.scenarios.map(\.name).joined(separator: ", ") }
          .joined(separator: "; ")),
      .init("--keep FAULTS", "of the random faults of a seed these alone: 7:2,5 or 7:none"),
      .init("--lose MESSAGES", "these do not arrive, by their numbers in the picture: 9,12-14"),
      .init(
        "--by-hand FAULTS", "what you do besides: \"179.5 kill 3; 400 slow 2 90; 500 elect 1\""),
      .init(
        "--diagram", "time down, a lane for each server, messages across; for \(clusterChapters)"),
      .init(
        "--html FILE",
        "a page for a browser, to walk through the run; for \(clusterChapters), and 6"),
      .init("--open", "the same, and opens it"),
      .init("--live", "a page to watch it run: pause, step, go back; for \(clusterChapters)"),
      .init("--page PORT", "serve the live page there; else at any port that is free"),
      .init("--svg FILE", "a still picture of the run, for a text; for \(clusterChapters)"),
      .init("--from MS", "the picture begins here, in virtual milliseconds"),
      .init("--to MS", "and ends here"),
      .init("--judge mine", "your judge of chapter 6 judges the answers, too; for 4"),
      .init("--trace FILE", "every event as a line of JSON, for a program; for \(clusterChapters)"),
      .solution, .learnerFolder,
    ],
    examples: [
      .init("simulate 1", "your tasks, drawn along virtual time"),
      .init("simulate 2 --seed 7", "your servers in run 7"),
      .init("simulate 3 --servers 5 --faults leader-killed", "a leader crashes and comes back"),
      .init("simulate 3 --faults leader-killed --diagram", "the same, every message of it"),
      .init("simulate 3 --faults random --keep 1:2,5", "with two of its faults alone"),
      .init("simulate 3 --lose 3,5-6", "without three of its messages"),
      .init("simulate 4 --open", "the run in your browser: step with the arrow keys"),
      .init("simulate 3 --live", "your cluster in slow motion, forwards and back"),
      .init("simulate 4 --faults isolated-leader", "what becomes of a cut-off leader's entries"),
    ],
    exitCodes: .standardExitCodes + [.init("130", "the live page was ended with Ctrl-C")]
  ) { arguments, surroundings in
    try await simulate(arguments, surroundings) { _, _, _ in throw ToolsRequired() }
  }

  /// What `simulate` does.
  ///
  /// - Parameter live: serves the page of a run at a port, and opens it if it is to.
  package static func simulate(
    _ arguments: Arguments, _ surroundings: CommandContext,
    live: (_ cast: SimulationOptions, _ port: Int, _ opens: Bool) async throws -> Void
  ) async throws -> Int32 {
    let chapter = try arguments.chapter()
    guard chapter.simulation != nil else {
      throw UsageError("Chapter \(chapter.number) has nothing to simulate.")
    }
    try checkClusterOptions(arguments, chapter)
    let subject = arguments.gradingTarget
    let seed = try arguments.seed()
    let most = chapter.scenarios.map(\.servers.upperBound).max() ?? 5
    let servers = try arguments.integer("--servers", in: 1...max(5, most))
    let faults = try faults(in: arguments, of: chapter)
    let page = pageURL(in: arguments, of: chapter, surroundings)
    let drawing = try outputArguments(in: arguments, of: chapter, page)
    let storyteller = RunnerClient(surroundings)
    if chapter.simulation?.kind == .clients, servers != nil {
      throw UsageError("Chapter \(chapter.number) has no servers.")
    }
    if chapter.simulation?.kind == .parts {
      guard seed == nil, servers == nil else {
        throw UsageError("Chapter \(chapter.number) has neither seeds nor servers.")
      }
      return try await storyteller.showParts(of: chapter, target: subject)
    }
    let count = try serverCount(servers, for: faults, of: chapter)
    let cast = SimulationOptions(
      chapter: chapter, target: subject, seed: seed ?? 1, serverCount: count, faults: faults,
      keepArguments: try keepArguments(in: arguments, faults),
      loseArguments: try loseArguments(in: arguments),
      manualFaults: try manualFaults(in: arguments, servers: count))
    if let port = try livePort(in: arguments) {
      try await live(cast, port, arguments.has("--open"))
      return 1
    }
    let judge = try linearizabilityChecker(in: arguments, of: chapter)
    let history = FileManager.default.temporaryDirectory
      .appendingPathComponent("workbook-\(UUID().uuidString).json")
    defer { try? FileManager.default.removeItem(at: history) }
    let code = try await storyteller.show(
      cast.runnerArguments + drawing + (judge == nil ? [] : ["--history", history.path]),
      of: chapter,
      target: subject)
    guard code == 0 else { return code }
    if let judge {
      surroundings.console.write("")
      return try await storyteller.show(
        ["judge", "\(judge.chapter.number)", "--history", history.path], of: judge.chapter,
        target: judge.subject)
    }
    if let page { await surroundings.show(page, opening: arguments.has("--open")) }
    return 0
  }

  /// Refuses options that are for clusters alone, where the chapter has none.
  private static func checkClusterOptions(_ arguments: Arguments, _ chapter: Chapter) throws {
    guard chapter.scenarios.isEmpty else { return }
    let options = ["--live", "--page", "--by-hand", "--lose"]
    if let option = options.first(where: arguments.has) {
      throw UsageError("\(option) is for \(Curriculum.withFaults.listDescription).")
    }
  }

  private static func faults(in arguments: Arguments, of chapter: Chapter) throws -> String {
    guard let name = arguments.values["--faults"] else { return "none" }
    let names = chapter.scenarios.map(\.name)
    guard !names.isEmpty else {
      throw UsageError("Faults are for \(Curriculum.withFaults.listDescription).")
    }
    if names.contains(name) { return name }
    throw UsageError(
      "There are no faults called '\(name)'.\(name.suggestion(among: names)) There are: "
        + names.joined(separator: ", ") + ".")
  }

  /// Who judges the clients' answers besides.
  private static func linearizabilityChecker(
    in arguments: Arguments, of chapter: Chapter
  ) throws -> (chapter: Chapter, subject: GradingTarget)? {
    guard let name = arguments.values["--judge"] else { return nil }
    let judges: [String: GradingTarget] = ["mine": .learner, "solution": .solution]
    guard let judge = judges[name], chapter.number == 4,
      let home = Curriculum.chapters.first(where: { $0.simulation?.kind == .clients })
    else {
      throw UsageError("--judge is for chapter 4, whose clusters have clients: mine or solution.")
    }
    return (home, judge)
  }

  /// Which of the random faults are to happen, in the runner's words.
  private static func keepArguments(in arguments: Arguments, _ faults: String) throws -> [String] {
    guard let text = arguments.values["--keep"] else { return [] }
    guard faults == "random" else {
      throw UsageError("--keep is for --faults random.")
    }
    guard let kept = FaultSelection(text) else {
      throw UsageError(
        "--keep takes a seed and numbers of faults, as 7:2,5 or 7:none, and not '\(text)'.")
    }
    return ["--keep", kept.description]
  }

  /// Which messages are to be lost, in the runner's words.
  private static func loseArguments(in arguments: Arguments) throws -> [String] {
    guard let text = arguments.values["--lose"] else { return [] }
    guard let lost = DroppedMessages(text) else {
      throw UsageError("--lose takes numbers of messages, as 9,12-14, and not '\(text)'.")
    }
    return ["--lose", lost.description]
  }

  private static func manualFaults(in arguments: Arguments, servers: Int) throws -> ManualFaults? {
    guard let text = arguments.values["--by-hand"] else { return nil }
    guard let faults = ManualFaults(text, servers: servers) else {
      throw UsageError("\(ManualFaults.usage) '\(text)' is something else.")
    }
    return faults
  }

  /// The page that is wanted, if one is: at the path that the options give, or else among the
  /// pictures.
  private static func pageURL(
    in arguments: Arguments, of chapter: Chapter, _ surroundings: CommandContext
  ) -> URL? {
    if let file = arguments.values["--html"] { return URL(fileURLWithPath: file) }
    guard arguments.has("--open") else { return nil }
    return surroundings.url("\(StepRunner.pagesDirectory)/simulate-\(chapter.number).html")
  }

  /// Where a live page is wanted; nil where none is.
  private static func livePort(in arguments: Arguments) throws -> Int? {
    let port = try arguments.integer("--page", in: 0...65_535)
    guard arguments.has("--live") else {
      guard port == nil else {
        throw UsageError("--page is for --live.")
      }
      return nil
    }
    if let other = ["--html", "--svg", "--trace", "--diagram"].first(where: arguments.has) {
      throw UsageError("--live is a page of its own: leave out \(other).")
    }
    return port ?? 0
  }

  /// In which form the run is wanted, in the runner's words.
  private static func outputArguments(
    in arguments: Arguments, of chapter: Chapter, _ page: URL?
  ) throws -> [String] {
    var words = arguments.has("--diagram") ? ["--as", "diagram"] : []
    words += try svgArguments(in: arguments)
    if let page { words += ["--html", page.path] }
    if let file = arguments.values["--trace"] {
      // The runner works in the same folder, but a path says more where it cannot be written.
      words += ["--trace", URL(fileURLWithPath: file).path]
    }
    let hasPage = chapter.simulation?.kind == .clients && page != nil && words.count == 2
    guard words.isEmpty || !chapter.scenarios.isEmpty || hasPage else {
      throw UsageError(
        "Diagrams, pictures, pages and traces are for \(Curriculum.withFaults.listDescription).")
    }
    return words
  }

  /// Which still picture is wanted, in the runner's words.
  private static func svgArguments(in arguments: Arguments) throws -> [String] {
    let start = try arguments.integer("--from", in: 0...3_600_000)
    let end = try arguments.integer("--to", in: (start ?? 0)...3_600_000)
    guard let file = arguments.values["--svg"] else {
      guard start == nil, end == nil else {
        throw UsageError("--from and --to are for --svg.")
      }
      return []
    }
    var words = ["--svg", URL(fileURLWithPath: file).path]
    if let start { words += ["--from", "\(start)"] }
    if let end { words += ["--to", "\(end)"] }
    return words
  }

  /// How many servers there are: the number that is given, or else 3, or as many as the faults
  /// need.
  private static func serverCount(_ servers: Int?, for faults: String, of chapter: Chapter) throws
    -> Int
  {
    guard let sizes = chapter.scenarios.first(where: { $0.name == faults })?.servers else {
      return servers ?? 3
    }
    guard let servers else { return max(3, sizes.lowerBound) }
    if sizes.contains(servers) { return servers }
    let wanted =
      sizes.count == 1
      ? "exactly \(sizes.lowerBound)" : "\(sizes.lowerBound) to \(sizes.upperBound)"
    throw UsageError("'\(faults)' takes \(wanted) servers.")
  }
}
