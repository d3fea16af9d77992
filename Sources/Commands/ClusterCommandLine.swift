internal import Curriculum

extension Subcommand {
  static let cluster = Subcommand(
    name: "cluster", summary: "Runs your own servers as processes, and lets you kill them.",
    usage: [
      "[--servers N] [--chapter N] [--solution] [--of DIR] [--keep] [--page PORT | --no-page] "
        + "[--script FILE] [--json] [--trace FILE] [--html FILE]"
    ],
    options: [
      .init("--servers", "N", "how many servers there are: 1 to 9, and 5 if you do not say"),
      .solution, .learner,
      .chapter(of: Curriculum.withClusters, "; servers of chapter 3 only elect"),
      .init("--keep", nil, "go on with the logs of the last time, instead of empty ones"),
      .init("--page", "PORT", "serve the page there, for a browser; else at any port that is free"),
      .init("--no-page", nil, "serve no page"),
      .init("--script", "FILE", "take the commands from a file, up to the first that fails"),
      .init("--json", nil, "write a JSON object for each command, for a program"),
    ] + .records,
    examples: [
      .init("cluster", "five servers of your chapter 4, on real connections and a real disk"),
      .init("cluster --solution --servers 3", "three of the reference"),
    ],
    exits: [
      .init("0", "left with `quit`, or at the end of the script"),
      .init("1", "a command failed, or something stood in the way"),
      .init("2", "the command line could not be understood"), .init("130", "stopped with Ctrl-C"),
    ],
    notes: [
      "Once the servers run, `help` lists what you can type. They listen on 127.0.0.1 alone, and "
        + "end with this command, however it ends. Their logs stay in .workbook/cluster.",
      "Each server takes clients of Redis at its port, such as "
        + "`redis-cli -c -p PORT set colour blue`; and a browser, for /status.",
      "A trace is written at the end of the script, after `quit`, or after Ctrl-C; a second Ctrl-C "
        + "does not wait for it.",
    ],
    most: 0
  )
}
