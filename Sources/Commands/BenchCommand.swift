extension Subcommand {
  static let bench = Subcommand(
    name: "bench", summary: "Measures how fast the workbook is on this machine.",
    usage: ["[--cluster | --all] [--record] [--json]"],
    options: [
      .init("--cluster", nil, "measure servers as processes instead: writes, restarts, memory"),
      .init("--all", nil, "measure both, and builds: from a clone or a save to the verdict"),
      .init("--record", nil, "put what was measured in Solutions/FIGURES.md"),
      .json,
    ],
    examples: [
      .init("bench", "about a minute"), .init("bench --cluster", "about a minute"),
      .init("bench --all", "some minutes, with builds"),
      .init("bench --all --record", "the same, and its table shows it"),
    ],
    exits: .plain,
    notes: [
      "Times are measured and compared with what is wanted. No test depends on them: a busy "
        + "machine makes a workbook slow, not wrong.",
      "How long a page takes to open is measured where there is a Chromium, and left out where "
        + "there is none.",
      "Writes are measured with `redis-benchmark`, beside a `redis-server`, and left out where "
        + "these are missing. Debian has them in redis-tools and redis-server.",
      "With --record, figures that were not measured now stay in the table, as long as they are of "
        + "the same machine and build.",
    ],
    most: 0
  )
}
