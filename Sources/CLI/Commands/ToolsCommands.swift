internal import Curriculum

/// The commands that the program `tools` carries out. Here is only how they are written.
extension Subcommand {
  static let cluster = Subcommand(
    name: "cluster", summary: "Runs your own servers as processes, and lets you kill them.",
    usage: [
      "[--servers N] [--chapter N] [--solution] [--of DIR] [--keep] [--page PORT | --no-page] "
        + "[--script FILE] [--json] [--trace FILE] [--html FILE]"
    ],
    options: [
      .init("--servers N", "how many servers there are: 1 to 9, and 5 if you do not say"),
      .solution, .learnerFolder,
      .chapter(of: Curriculum.withClusters, "; servers of chapter 3 only elect"),
      .init("--keep", "go on with the logs of the last time, instead of empty ones"),
      .init("--page PORT", "serve the page there, for a browser; else at any port that is free"),
      .init("--no-page", "serve no page"),
      .init("--script FILE", "take the commands from a file, up to the first that fails"),
      .init("--json", "write a JSON object for each command, for a program"),
    ] + .traceOptions,
    examples: [
      .init("cluster", "five servers of your chapter 4, on real connections and a real disk"),
      .init("cluster --solution --servers 3", "three of the reference"),
    ],
    exitCodes: [
      .init("0", "left with `quit`, or at the end of the script"),
      .init("1", "a command failed, or something stood in the way"), .usageError, .interrupted,
    ],
    notes: [
      "Once the servers run, `help` lists what you can type. They listen on 127.0.0.1 alone, and "
        + "end with this command, however it ends. Their logs stay in .workbook/cluster.",
      "Each server takes clients of Redis at its port, such as "
        + "`redis-cli -c -p PORT set colour blue`; and a browser, for /status.",
      "A trace is written at the end of the script, after `quit`, or after Ctrl-C; a second Ctrl-C "
        + "does not wait for it.",
    ],
    maxPositionals: 0
  )

  static let finale = Subcommand(
    name: "finale", summary: "Your own servers as processes: killed, brought back, and verified.",
    usage: ["[--servers N] [--chapter N] [--solution] [--of DIR] [--trace FILE] [--html FILE]"],
    options: [
      .init("--servers N", "how many servers there are: 3 to 9, and 5 if you do not say"),
      .chapter(of: Curriculum.withStores),
      .solution, .learnerFolder,
    ] + .traceOptions,
    examples: [
      .init("finale", "the end of the weekend: half a minute"),
      .init("finale --chapter 5", "with files that your own code writes, and power cuts"),
      .init("finale --chapter 9", "one server starts when what it lacks is in no log any more"),
      .init("finale --chapter 10", "all servers are replaced while clients count"),
    ],
    exitCodes: [
      .init("0", "every promise held"), .init("1", "one did not, or something stood in the way"),
      .usageError, .interrupted,
    ],
    notes: [
      "What ran in the simulator runs here unchanged, with real connections, a real clock and a "
        + "real disk. So two runs are not the same, and a chapter is done when `check` says so; "
        + "this is to see it live. The servers' logs stay in .workbook/finale.",
      "From chapter 5 on the servers save by themselves, and whenever one goes down here, it loses "
        + "what it has not synced: `kill -9` alone would take nothing from the disk.",
    ],
    maxPositionals: 0
  )

  static let soak = Subcommand(
    name: "soak", summary: "Clients at work while servers are killed: are the answers true?",
    usage: [
      "[--seconds N] [--seed S] [--servers N] [--chapter N] [--solution] [--history FILE] "
        + "[--trace FILE] [--html FILE]"
    ],
    options: [
      .init("--seconds N", "how long: 1 to 3600, and 30 if you do not say"),
      .init("--seed S", "what is done to whom and when, drawn from this seed"),
      .init("--servers N", "how many servers there are: 3 to 9, and 5 if you do not say"),
      .chapter(of: Curriculum.withStores),
      .solution,
      .init("--history FILE", "write what clients asked and got, one JSON object a line"),
    ] + .traceOptions,
    examples: [
      .init("soak --seconds 60 --seed 7", "a minute of seed 7, on five servers of your chapter 4")
    ],
    exitCodes: [
      .init("0", "every answer can be true, and nothing acknowledged is lost"),
      .init("1", "that is not so, or is not decided; or something stood in the way"),
      .usageError, .interrupted,
    ],
    notes: [
      "The seed decides what is done. What processes and networks make of it differs each "
        + "time: so a breach is shown in full, since the next run may not find it again. "
        + "`simulate` does repeat itself.",
      "Servers that save by themselves, from chapter 5 on, lose what they have not synced whenever "
        + "they are killed.",
      "In chapters 7, 9 and 10, three clients also increment a counter, which must end up exact. "
        + "In chapter 10, servers join and leave during the faults.",
      "Times in the history are nanoseconds of a clock that only goes forward. Where the "
        + "outcome is \"unknown\", the operation may have happened or not.",
    ],
    maxPositionals: 0
  )

  static let compose = Subcommand(
    name: "compose", summary: "Writes a Dockerfile and a compose file for servers in containers.",
    usage: ["N [--output FOLDER] [--chapter N] [--solution]"],
    arguments: [.init("N", "how many servers there are, from 1 to 9")],
    options: [
      .init("--output FOLDER", "where to, and .workbook/compose if you do not say"),
      .chapter(of: Curriculum.withClusters),
      .solution,
    ],
    examples: [.init("compose 5", "node1 to node5, on one network")],
    exitCodes: .standardExitCodes,
    notes: [
      "It writes the files and runs nothing: the images are built by Docker, from the swift image "
        + "of the Docker Hub, and need a network.",
      "Inside its container a server listens to the network of the containers (--open). On your "
        + "machine its port is reached from 127.0.0.1 alone.",
      "Clients belong on your machine, and not in another container: a server that does not lead "
        + "sends them on to 127.0.0.1.",
      "For chapter 10 it also writes N spare servers, which start only when you name them.",
    ]
  )
}
