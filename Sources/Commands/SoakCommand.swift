internal import Curriculum

extension Subcommand {
  static let soak = Subcommand(
    name: "soak", summary: "Clients at work while servers are killed: are the answers true?",
    usage: [
      "[--seconds N] [--seed S] [--servers N] [--chapter N] [--solution] [--history FILE] "
        + "[--trace FILE] [--html FILE]"
    ],
    options: [
      .init("--seconds", "N", "how long: 1 to 3600, and 30 if you do not say"),
      .init("--seed", "S", "what is done to whom and when, drawn from this seed"),
      .init("--servers", "N", "how many servers there are: 3 to 9, and 5 if you do not say"),
      .chapter(of: Curriculum.withStores),
      .solution,
      .init("--history", "FILE", "write what clients asked and got, one JSON object a line"),
    ] + .records,
    examples: [
      .init("soak --seconds 60 --seed 7", "a minute of seed 7, on five servers of your chapter 4")
    ],
    exits: [
      .init("0", "every answer can be true, and nothing acknowledged is lost"),
      .init("1", "that is not so, or is not decided; or something stood in the way"),
      .init("2", "the command line could not be understood"), .init("130", "stopped with Ctrl-C"),
    ],
    notes: [
      "The seed decides what is done. What processes and networks make of it differs each "
        + "time: so a breach is shown in full, since the next run may not find it again. "
        + "`simulate` does repeat itself.",
      "Servers that save by themselves, from chapter 5 on, lose what they have not synced whenever "
        + "they are killed.",
      "With the servers of chapters 7 and 9, three clients also count together. Their commands "
        + "have numbers, so the counter is right to one.",
      "Times in the history are nanoseconds of a clock that only goes forward. Where the "
        + "outcome is \"unknown\", the operation may have happened or not.",
    ],
    most: 0
  )
}
