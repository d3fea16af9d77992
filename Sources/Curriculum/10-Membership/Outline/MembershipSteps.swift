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
      Step("10.11", "Reads in a changing cluster", ["noteAnswer"], isExtra: true),
    ],
    inheriting: [
      Inheritance(file: "Given.swift", chapter: nil),
      Inheritance(
        file: "Changed.swift", chapter: nil,
        origins: [
          .init("becomeCandidate", from: "3.4", isChanged: false),
          .init("becomeLeader", from: "3.4"), .init("receive", from: "3.5"),
          .init("stand", from: "3.6", named: "electionTimeoutElapsed", isChanged: false),
          .init("propose", from: "4.2"), .init("send", from: "5.7"), .init("submit", from: "5.8"),
          .init("readAsFollower", from: "8.6"), .init("takeSnapshot", from: "9.2"),
          .init("heartbeatIntervalElapsed", from: "9.7"),
        ]),
      Inheritance(file: "Elections.swift", chapter: 3),
      Inheritance(file: "Replication.swift", chapter: 4),
      Inheritance(file: "Store.swift", chapter: 4, isRecent: true),
      Inheritance(file: "Disks.swift", chapter: 5),
      Inheritance(file: "Sessions.swift", chapter: 7, isRecent: true),
      Inheritance(
        file: "Reads.swift", chapter: 8,
        lacking: ["answered", "answeredBefore", "leaderTimeoutElapsed"], isRecent: true),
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
