internal import Lab

extension Chapter {
  static let membership = Chapter(
    10, "10-Membership", "Membership",
    [
      Step("10.1", "Which servers there are", ["servers(upTo: LogIndex)"]),
      Step("10.2", "A majority", ["isMajority", "advanceCommitIndex"]),
      Step("10.3", "One server at a time", ["mayChange"]),
      Step("10.4", "A newcomer", ["teach"]),
      Step("10.5", "In or out", ["isMember"]),
      Step("10.6", "Only a question", ["hearsLeader", "receive(_: PreVote)"]),
      Step("10.7", "Asking first", ["wouldWin"]),
      Step("10.8", "When the timer elapses", ["electionTimeoutElapsed"]),
      Step("10.9", "The cluster", []),
      Step(
        "10.10", "All at once", ["goOnWithNewServers", "isMajority", "isMember"], isExtra: true),
    ],
    inheriting: [
      Inheritance(file: "Given.swift", chapter: nil),
      Inheritance(file: "Changed.swift", chapter: nil),
      Inheritance(file: "Elections.swift", chapter: 3),
      Inheritance(file: "Replication.swift", chapter: 4),
      Inheritance(file: "Disks.swift", chapter: 5),
      Inheritance(file: "Snapshots.swift", chapter: 9),
    ],
    simulation: .init(
      .clusters(MembershipScenario.allCases.map { .init($0.rawValue, servers: $0.sizes) }),
      "your servers of chapter 10, which are replaced one by one"),
    play: [
      .init(
        "simulate 10 --faults replaced --open", "in the end, none of the first servers is left"),
      .init("finale --chapter 10", "five servers, each replaced while clients count"),
    ])
}
