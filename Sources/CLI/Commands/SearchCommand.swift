internal import Curriculum
internal import Grading

extension Subcommand {
  static let search = Subcommand(
    name: "search", summary: "Tries everything that can happen to a small cluster of yours.",
    usage: ["N [--seconds S] [--depth D] [--solution]"],
    arguments: [.init("N", "3, your elections, or 4, your replication")],
    options: [
      .init("--seconds S", "how long to search: 1 to 50, and 20 if you do not say"),
      .init("--depth D", "how many steps at most: 1 to 50, and as many as there is time for"),
      .init("--solution", "the reference instead of your files"),
    ],
    examples: [
      .init("search 3", "elections of two, three and four servers"),
      .init("search 4 --depth 8", "everything that is within eight steps of a start"),
    ],
    exitCodes: [
      .init("0", "nothing that was tried is wrong"),
      .init("1", "something is, and it is shown; or something stood in the way"), .usageError,
    ],
    notes: [
      "A step is a message that arrives, a timeout, a command or a crash. Messages may come in any "
        + "order, twice, or never. What is found is shown in as few steps as there can be."
    ]
  ) { arguments, surroundings in
    let chapter = try arguments.chapter()
    guard Curriculum.withServers.contains(chapter) else {
      throw UsageError("Only \(Curriculum.withServers.listDescription) have clusters to search.")
    }
    let seconds = try arguments.integer("--seconds", in: 1...50) ?? 20
    let depth = try arguments.integer("--depth", in: 1...50)
    return try await RunnerClient(surroundings).show(
      ["search", "\(chapter.number)", "--seconds", "\(seconds)"]
        + (depth.map { ["--depth", "\($0)"] } ?? []),
      of: chapter, target: arguments.gradingTarget)
  }
}
