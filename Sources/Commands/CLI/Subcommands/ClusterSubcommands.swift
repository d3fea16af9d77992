internal import Curriculum
internal import Grading

/// The syntax and help of the cluster subcommands, which `clusters` implements.
extension Subcommand {
  static let cluster = Subcommand(
    name: "cluster", summary: "Run your servers as real processes that you can kill and restart.",
    usage: [
      "[--servers <n>] [--chapter <n>] [--solution] [--of <folder> ...] [--keep] [--page <port> "
        + "| --no-page] [--script <file>] [--json] [--trace <file>] [--html <file>] "
        + "[--written-by <release>]"
    ],
    options: [
      .init("--servers <n>", "The number of servers, from 1 to 9. (default: 5)"),
      .solution, .learnerFolders,
      .chapter(
        among: Curriculum.chapters(with: .cluster),
        note: " Chapter 3 supports only leader election."),
      .init("--keep", "Continue the last run that stored something."),
      .init(
        "--written-by <release>",
        "The release that wrote the kept logs, if the servers ask: 0.2 or 0.3, or its commit."),
      .init("--page <port>", "The port for the web dashboard. (default: any free port)"),
      .init("--no-page", "Don't serve the web dashboard."),
      .init("--script <file>", "Read commands from a file, stopping at the first failure."),
      .init("--json", "Print one JSON object for each command."),
    ] + .traceOptions,
    examples: [
      .init("cluster", "Run five servers from your chapter 4, with real sockets and files."),
      .init("cluster --solution --servers 3", "Run three servers from the reference solution."),
    ],
    exitCodes: .codes(
      success: "You entered `quit`, or the script finished.",
      failure: "A command failed, or an error occurred.") + [.interrupted],
    notes: [
      "Once the servers are running, enter `help` to list the commands. The servers listen only on "
        + "127.0.0.1, and always stop when this command exits. Their data remains in "
        + ".workbook/cluster, and what they print is in its output folder. The five runs before "
        + "that are kept beside it.",
      "Each server's port accepts Redis clients, as in `redis-cli -c -p <port> set color blue`, "
        + "and serves /status to browsers.",
      "The trace is written when the script ends, after `quit`, or after Ctrl-C. Press Ctrl-C "
        + "again to exit without waiting for it.",
    ],
    maxPositionals: 0
  )

  static let finale = Subcommand(
    name: "finale", summary: "Run your servers, kill and restart them, and verify the results.",
    usage: [
      "[--servers <n>] [--chapter <n>] [--solution] [--of <folder> ...] [--trace <file>] "
        + "[--html <file>]"
    ],
    options: [
      .init("--servers <n>", "The number of servers, from 3 to 9. (default: 5)"),
      .chapter(among: Curriculum.chapters(with: .keyValueStore)),
      .solution, .learnerFolders,
    ] + .traceOptions,
    examples: [
      .init("finale", "Run a 30-second demo of your chapter 4 servers."),
      .init("finale --of ../ada --of ../ben", "Run two people's code in one cluster."),
      .init("finale --chapter 5", "Test your own storage code against power failures."),
      .init("finale --chapter 9", "Watch a server catch up after log compaction."),
      .init("finale --chapter 10", "Replace every server while clients increment a counter."),
    ],
    exitCodes: .codes(
      success: "Every guarantee held.",
      failure: "A guarantee was violated, or an error occurred.") + [.interrupted],
    notes: [
      "The code that ran in the simulator runs here unchanged, with real sockets, a real clock, "
        + "and a real disk. No two runs are alike, so this is a demonstration: `check` decides "
        + "whether a chapter is done. The servers' data remains in .workbook/finale, and what they "
        + "print is in its output folder. The last five runs that didn't pass are kept beside it.",
      "From chapter 5 on, servers persist their own state. Because `kill -9` alone doesn't lose "
        + "any writes, the finale also discards whatever a killed server hadn't fsynced.",
    ],
    maxPositionals: 0
  )

  static let soak = Subcommand(
    name: "soak", summary: "Kill servers under load and check the clients' history.",
    usage: [
      "[--seconds <n>] [--seed <seed>] [--servers <n>] [--chapter <n>] [--solution] "
        + "[--of <folder> ...] [--history <file>] [--trace <file>] [--html <file>]"
    ],
    options: [
      .init("--seconds <n>", "How long to run, from 1 to 3600 seconds. (default: 30)"),
      .init("--seed <seed>", "The random seed for the schedule of faults."),
      .init("--servers <n>", "The number of servers, from 3 to 9. (default: 5)"),
      .chapter(among: Curriculum.chapters(with: .keyValueStore)),
      .solution, .learnerFolders,
      .init("--history <file>", "Write the clients' requests and responses as JSON Lines."),
    ] + .traceOptions,
    examples: [
      .init("soak --seconds 60 --seed 7", "Run a one-minute soak test of your chapter 4 code.")
    ],
    exitCodes: .codes(
      success: "The history is linearizable, and no acknowledged write was lost.",
      failure: "The check failed or was inconclusive, or an error occurred.") + [.interrupted],
    notes: [
      "The seed determines the faults, but the timing of real processes and networks varies. A "
        + "violation may not happen again, so it's shown in full. For reproducible runs, use "
        + "`simulate`.",
      "From chapter 5 on, a server that's killed loses whatever it hadn't fsynced.",
      "The servers' data remains in .workbook/soak, and what they print is in its output folder. "
        + "The last five runs that didn't pass are kept beside it.",
      "In chapters 7, 9, and 10, three clients also increment a counter, whose final value must be "
        + "exact. In chapter 10, servers join and leave during the faults.",
      "Times in the history are nanoseconds on a monotonic clock. An operation whose outcome is "
        + "\"unknown\" may or may not have taken effect.",
    ],
    maxPositionals: 0
  )

  static let compose = Subcommand(
    name: "compose", summary: "Generate Docker files for running servers in containers.",
    usage: ["<count> [--output <folder>] [--chapter <n>] [--solution]"],
    arguments: [.init("<count>", "The number of servers, from 1 to 9.")],
    options: [
      .init("--output <folder>", "Where to write the files. (default: .workbook/compose)"),
      .chapter(among: Curriculum.chapters(with: .cluster)),
      .solution,
    ],
    examples: [.init("compose 5", "Define node1 to node5 on one network.")],
    exitCodes: .standardExitCodes,
    notes: [
      "This writes a Dockerfile and a Compose file, but doesn't run them. Docker builds the images "
        + "from Docker Hub's swift image, so it needs network access.",
      "Inside its container, a server listens on the container network (--open). On your machine, "
        + "its port is reachable only from 127.0.0.1.",
      "Run clients on your machine rather than in another container, because followers redirect "
        + "them to 127.0.0.1.",
      "For chapter 10, the files also define <count> spare servers, which start only when you name "
        + "them.",
    ]
  )
}
