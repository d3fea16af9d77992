internal import Contracts
internal import Curriculum
package import Feedback
package import Grading

extension Subcommand {
  static let explore = Subcommand(
    name: "explore",
    summary: "Break Raft in a browser, or watch a lost update or a duplicate command.",
    usage: [
      "2 [--seed <seed>] [--tasks <n>]", "2.2 [--seed <seed>] [--tasks <n>]", "2 --threads",
      "4 [--open] [--page <port>]", "6 [--model <name>] [--seed <seed>]", "7",
    ],
    arguments: [
      .init("2", "How a counter loses updates when it suspends between a read and a write."),
      .init("2.2", "The same experiment, using your own counter from step 2.2."),
      .init("4", "Step 4.12's puzzles, on a page. They need none of your code."),
      .init(
        "6", "A history that satisfies one consistency model but not the next stronger one."),
      .init("7", "A command that's applied twice because its client retried."),
    ],
    options: [
      .init("--seed <seed>", "The random seed, which determines the whole run."),
      .init("--tasks <n>", "The number of concurrent tasks, from 1 to 12. (default: 2)"),
      .init("--threads", "Use real threads. These runs aren't reproducible."),
      .init("--open", "With 4, open the page in your browser."),
      .init("--page <port>", "With 4, the port for the page. (default: any free port)"),
      .init("--model <name>", "The consistency model. (values: \(modelList); default: sequential)"),
      .init("--solution", "With 2.2, use the reference solution, as 6 and 7 always do."),
    ],
    examples: [
      .init("explore 2", "Follow a lost update, event by event."),
      .init("explore 2.2 --seed 7", "Run your counter with seed 7."),
      .init("explore 4 --open", "Take a rule out of Raft, and lose a committed write."),
      .init("explore 6 --model causal", "Show a history that's only causally consistent."),
    ],
    exitCodes: .standardExitCodes + [.init("130", "The page was stopped with Ctrl-C.")]
  ) { arguments, context in
    try await explore(arguments, context) { _, _ in throw ExecutableRequired.clusters }
  }

  /// Runs `explore` and returns its exit code.
  ///
  /// - Parameter servePuzzles: Serves the page of a step's puzzles on a port, or on any if it's 0.
  package static func explore(
    _ arguments: Arguments, _ context: CommandContext,
    servePuzzles: (_ step: Step, _ port: Int) async throws -> Void
  ) async throws -> Int32 {
    let selection = try arguments.selection()
    if let step = selection.chapter.steps.first(where: \.isPuzzle), selection.step ?? step == step {
      try await servePuzzles(step, try arguments.integer("--page", in: 0...65_535) ?? 0)
      return 1
    }
    let seed = try arguments.seed()
    let client = RunnerClient(context)
    func ignore(_ options: String...) {
      arguments.warn(
        ignoring: options + ["--open", "--page"], with: "'explore \(selection.number)'",
        on: context.console)
    }
    switch (selection.chapter.number, selection.step?.number) {
    case (2, nil):
      ignore("--model", "--solution")
      if arguments.has("--threads") {
        arguments.warn(ignoring: ["--seed", "--tasks"], with: "--threads", on: context.console)
      }
      let tasks = try arguments.integer("--tasks", in: 1...12) ?? 2
      let style: TextStyle = context.console.style
      context.console.write(
        arguments.has("--threads")
          ? RealThreads.lines(style: style)
          : try RacyCounter.lines(seed: seed, tasks: tasks, style: style))
      return 0
    case (2, "2.2"):
      ignore("--model", "--threads")
      let tasks = try arguments.integer("--tasks", in: 1...12) ?? 2
      let request = RunnerRequest(
        .explore, selection.chapter, step: selection.step, [.seed: seed ?? 7, .tasks: tasks])
      return try await client.show(request, target: arguments.gradingTarget)
    case (6, nil):
      ignore("--tasks", "--threads")
      let model = arguments.values["--model"] ?? "sequential"
      guard models.contains(model) else {
        throw UsageError("Unknown model '\(model)'. Choose from: \(modelList).")
      }
      let request = RunnerRequest(.explore, selection.chapter, [.model: model, .seed: seed ?? 1])
      return try await client.show(request, target: .solution)
    case (7, nil):
      ignore("--seed", "--tasks", "--threads", "--model")
      return try await client.show(RunnerRequest(.explore, selection.chapter), target: .solution)
    default:
      throw UsageError(
        "There's nothing to explore in \(arguments.positionals[0]). Choose 2, 2.2, 4, 6, or 7.")
    }
  }

  private static let models = ConsistencyModel.allCases.reversed().map { "\($0)" }
  private static let modelList = models.joined(separator: ", ")
}
