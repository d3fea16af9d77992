internal import Contracts
internal import Curriculum
internal import Grading

extension Subcommand {
  static let explore = Subcommand(
    name: "explore",
    summary: "Shows lost counts, what a consistency model allows, and a command done twice.",
    usage: [
      "2 [--seed S] [--tasks T]", "2.2 [--seed S] [--tasks T]", "2 --threads",
      "6 [--model NAME] [--seed S]", "7",
    ],
    arguments: [
      .init("2", "a counter that reads, waits and writes: how it loses counts"),
      .init("2.2", "your own counter of step 2.2, in the same situation"),
      .init("6", "what a consistency model allows, and the next stronger one does not"),
      .init("7", "a command that is carried out twice, since its client asked again"),
    ],
    options: [
      .init("--seed S", "the run of this seed, the same every time"),
      .init("--tasks T", "how many tasks count at once: 1 to 12, and 2 if you do not say"),
      .init("--threads", "real threads instead: such a run cannot be repeated"),
      .init("--model NAME", "for 6: " + models.joined(separator: ", ")),
      .init("--solution", "for 2.2: the reference instead of your file"),
    ],
    examples: [
      .init("explore 2", "one lost count, event by event"),
      .init("explore 2.2 --seed 7", "your counter in run 7"),
      .init("explore 6 --model causal", "answers that are causally consistent, and no more"),
    ],
    exitCodes: .standardExitCodes
  ) { arguments, surroundings in
    let target = try arguments.selection()
    let seed = try arguments.seed()
    switch (target.chapter.number, target.step?.number) {
    case (2, nil):
      let tasks = try arguments.integer("--tasks", in: 1...12) ?? 2
      let width = surroundings.console.style.width
      surroundings.console.write(
        arguments.has("--threads")
          ? RealThreads.lines() : try RacyCounter.lines(seed: seed, tasks: tasks, width: width))
      return 0
    case (2, "2.2"):
      let tasks = try arguments.integer("--tasks", in: 1...12) ?? 2
      return try await RunnerClient(surroundings).show(
        ["explore", "2.2", "--seed", "\(seed ?? 7)", "--tasks", "\(tasks)"], of: target.chapter,
        target: arguments.gradingTarget, checkCommand: "check 2.2")
    case (6, nil):
      let model = arguments.values["--model"] ?? "sequential"
      guard models.contains(model) else {
        throw UsageError(
          "There is no model called '\(model)'. There are: \(models.joined(separator: ", ")).")
      }
      return try await RunnerClient(surroundings).show(
        ["explore", "6", "--model", model, "--seed", "\(seed ?? 1)"], of: target.chapter,
        target: .solution)
    case (7, nil):
      return try await RunnerClient(surroundings).show(
        ["explore", "7"], of: target.chapter, target: .solution)
    default:
      throw UsageError(
        "There is nothing to explore in \(arguments.positionals[0]): it is 2, or 2.2 for your own "
          + "counter, or 6 or 7.")
    }
  }

  private static let models = ConsistencyModel.allCases.reversed().map { "\($0)" }
}
