internal import Curriculum
internal import Feedback
internal import Grading

extension Subcommand {
  static let search = Subcommand(
    name: "search", summary: "Model check your code by trying every schedule of a small cluster.",
    usage: ["<chapter> [--seconds <n>] [--depth <n>] [--solution]"],
    arguments: [.init("<chapter>", "3 to check leader election, or 4 to check log replication.")],
    options: [
      .init("--seconds <n>", "The CPU time in seconds, from 1 to 50. (default: 20)"),
      .init("--depth <n>", "The maximum number of steps, from 1 to 50. (default: as time allows)"),
      .solution,
    ],
    examples: [
      .init("search 3", "Check elections among two, three, and four servers."),
      .init("search 4 --depth 8", "Check every state within eight steps of an initial state."),
    ],
    exitCodes: .codes(
      success: "No violation was found.", failure: "A violation was found, or an error occurred."),
    notes: [
      "Each step of the search is a message delivery, a timeout, a client command, or a crash. "
        + "Messages can be reordered, duplicated, or lost. A violation is shown with the shortest "
        + "sequence of steps that leads to it."
    ]
  ) { arguments, context in
    let chapter = try arguments.chapter()
    guard Curriculum.searchableChapters.contains(where: { $0.number == chapter.number }) else {
      throw UsageError("Only \(Curriculum.searchableChapters.listDescription) can be searched.")
    }
    let seconds = try arguments.integer("--seconds", in: 1...50) ?? 20
    let depth = try arguments.integer("--depth", in: 1...50)
    let request = RunnerRequest(.search, chapter, [.seconds: seconds, .depth: depth])
    return try await RunnerClient(context).show(request, target: arguments.gradingTarget)
  }
}
