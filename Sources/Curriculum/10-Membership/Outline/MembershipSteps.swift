internal import Grading

extension Chapter {
  static let membership = Chapter(
    10, "10-Membership", "Membership",
    [
      Step("10.1", "The current configuration", ["servers(upTo: LogIndex)"]),
      Step("10.2", "Quorums", ["isMajority", "advanceCommitIndex"]),
      Step("10.3", "Single-server changes", ["mayChange"]),
      Step("10.4", "Catching up a new server", ["teach"]),
      Step("10.5", "Joining and leaving", ["isMember"]),
      Step("10.6", "Granting pre-votes", ["hearsLeader", "receive(_: PreVote)"]),
      Step("10.7", "Requesting pre-votes", ["wouldWin"]),
      Step("10.8", "The election timeout", ["electionTimeoutElapsed"]),
      Step("10.9", "The cluster", []),
      Step(
        "10.10", "Joint consensus", ["goOnWithNewServers", "isMajority", "isMember"],
        isOptional: true),
      Step("10.11", "Reads during reconfiguration", ["noteAnswer"], isOptional: true),
    ],
    inheriting: [
      InheritedFile(file: "Given.swift", chapter: nil),
      InheritedFile(
        file: "Changed.swift", chapter: nil,
        origins: [
          .init("becomeCandidate", from: "3.4", needsAdapting: false),
          .init("becomeLeader", from: "3.4"), .init("receive", from: "3.5"),
          .init("stand", from: "3.6", named: "electionTimeoutElapsed", needsAdapting: false),
          .init("propose", from: "4.2"), .init("send", from: "5.7"), .init("submit", from: "5.8"),
          .init("readAsFollower", from: "8.6"), .init("takeSnapshot", from: "9.2"),
          .init("heartbeatIntervalElapsed", from: "9.7"),
        ]),
      InheritedFile(file: "Elections.swift", chapter: 3),
      InheritedFile(file: "Replication.swift", chapter: 4),
      InheritedFile(file: "Store.swift", chapter: 4, isAddedAfterRelease: true),
      InheritedFile(file: "Disks.swift", chapter: 5),
      InheritedFile(file: "Sessions.swift", chapter: 7, isAddedAfterRelease: true),
      InheritedFile(
        file: "Reads.swift", chapter: 8,
        missingNames: ["answered", "answeredBefore", "leaderTimeoutElapsed"],
        isAddedAfterRelease: true),
      InheritedFile(file: "Snapshots.swift", chapter: 9),
    ],
    features: [.cluster, .ownServer, .keyValueStore, .ownDisk, .sessions, .snapshots, .membership],
    simulation: .init(
      .clusters(MembershipScenario.allCases.map { .init($0.rawValue, servers: $0.sizes) }),
      "your chapter 10 servers, with membership changes"),
    suggestions: [
      .init(
        "simulate 10 --faults replaced --open", "every original server gets replaced"),
      .init("finale --chapter 10", "five servers are replaced while clients keep writing"),
    ])
}
