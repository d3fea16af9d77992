internal import Curriculum

extension Subcommand {
  static let finale = Subcommand(
    name: "finale", summary: "Your own servers as processes: killed, brought back, and verified.",
    usage: ["[--servers N] [--chapter N] [--solution] [--of DIR] [--trace FILE] [--html FILE]"],
    options: [
      .init("--servers", "N", "how many servers there are: 3 to 9, and 5 if you do not say"),
      .chapter(of: Curriculum.withStores),
      .solution, .learner,
    ] + .records,
    examples: [
      .init("finale", "the end of the weekend: half a minute"),
      .init("finale --chapter 5", "with files that your own code writes, and power cuts"),
      .init("finale --chapter 9", "one server starts when what it lacks is in no log any more"),
      .init("finale --chapter 10", "all servers are replaced while clients count"),
    ],
    exits: [
      .init("0", "every promise held"), .init("1", "one did not, or something stood in the way"),
      .init("2", "the command line could not be understood"), .init("130", "stopped with Ctrl-C"),
    ],
    notes: [
      "What ran in the simulator runs here unchanged, with real connections, a real clock and a "
        + "real disk. So two runs are not the same, and a chapter is done when `check` says so; "
        + "this is to see it live. The servers' logs stay in .workbook/finale.",
      "From chapter 5 on the servers save by themselves, and whenever one goes down here, it loses "
        + "what it has not synced: `kill -9` alone would take nothing from the disk.",
    ],
    most: 0
  )
}
