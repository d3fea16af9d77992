internal import Lab

extension Chapter {
  static let reads = Chapter(
    8, "08-Reads", "Reads",
    [
      Step("8.1", "An entry of its own", ["beginTerm"]),
      Step("8.2", "The read index", ["readIndex"]),
      Step(
        "8.3", "Still the leader?",
        ["isStillLeader", "heartbeatIntervalElapsed", "noteAnswer"]),
      Step("8.4", "Reading", ["read"]),
      Step("8.5", "When no majority answers", ["leaderTimeoutElapsed"]),
      Step("8.6", "On any server", ["receive(_: ReadIndex)", "readAsFollower"]),
      Step("8.7", "The cluster", []),
      Step("8.8", "One round for many reads", ["isStillLeader"], isExtra: true),
      Step("8.9", "Leases", ["isStillLeader", "heartbeatIntervalElapsed"], isExtra: true),
    ],
    inheriting: [
      Inheritance(file: "Elections.swift", chapter: 3),
      Inheritance(file: "Replication.swift", chapter: 4),
    ],
    simulation: .init(
      .clusters(ReadsScenario.allCases.map { .init($0.rawValue, servers: $0.sizes) }),
      "your servers of chapter 8, and clients that read"),
    play: [
      .init("simulate 8 --faults old-leader", "a leader is cut off, and a client reads from it"),
      .init("finale --chapter 8", "your servers as processes, and reads that write nothing"),
    ])
}
