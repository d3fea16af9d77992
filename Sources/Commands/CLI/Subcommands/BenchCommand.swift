extension Subcommand {
  /// The syntax and help of `bench`, which `tools` implements.
  static let bench = Subcommand(
    name: "bench", summary: "Measure the workbook's performance on this machine.",
    usage: ["[--cluster | --feedback | --all] [--strict] [--record] [--json]"],
    options: [
      .init("--cluster", "Measure only real servers: throughput, failover, restarts, and memory."),
      .init("--feedback", "Measure only the feedback loop, from an edit to its result."),
      .init("--all", "Measure everything, including snapshots."),
      .init("--strict", "Exit with status 1 if a target is missed."),
      .init("--record", "Write the results to Tests/Measurements.md."),
      .json,
    ],
    examples: [
      .init("bench", "Measure the graders and the simulator."),
      .init("bench --feedback --strict", "Check that the feedback loop meets its targets."),
      .init("bench --all --record", "Measure everything and update the published table."),
    ],
    exitCodes: .codes(
      success: "Every measurement finished (and met its target, with --strict).",
      failure: "A measurement failed (or missed its target, with --strict).") + [.interrupted],
    notes: [
      "Times and rates depend on the machine, so they have no targets. Every target is either a "
        + "size or a ratio of two measurements from the same run.",
      "The feedback loop is measured in a fresh clone of the last commit, so uncommitted changes "
        + "don't count. Its baseline is the time to compile and run a four-line program.",
      "Rows that need Chromium, `redis-benchmark` or `redis-server` are skipped if that program "
        + "isn't installed, even with --strict. Debian's packages are chromium, redis-tools and "
        + "redis-server.",
      "--record keeps the parts of the table that weren't measured this time, as long as they "
        + "come from the same machine and build.",
    ],
    maxPositionals: 0
  ) { _, _ in throw ExecutableRequired.tools }
}
