internal import Lab

extension Chapter {
  static let snapshots = Chapter(
    9, "09-Snapshots", "Snapshots",
    [
      Step("9.1", "The store as bytes", ["makeContents", "init(contents:)"]),
      Step("9.2", "Taking a snapshot", ["takeSnapshot"]),
      Step("9.3", "When", ["isSnapshotDue"]),
      Step("9.4", "A log that begins later", ["withoutCompacted"]),
      Step("9.5", "Saved first, cut afterwards", ["save"]),
      Step("9.6", "Starting from two files", ["open", "replay"]),
      Step(
        "9.7", "What a peer is missing", ["snapshot(for: ServerID)", "heartbeatIntervalElapsed"]),
      Step("9.8", "The leader's snapshot", ["receive(_: InstallSnapshot)"]),
      Step(
        "9.9", "Its reply",
        ["receive(_: InstallSnapshot.Reply, from: ServerID, to: InstallSnapshot)"]),
      Step("9.10", "The cluster", []),
    ],
    inheriting: [
      Inheritance(file: "Given.swift", chapter: nil),
      Inheritance(file: "Elections.swift", chapter: 3),
      Inheritance(file: "Replication.swift", chapter: 4),
      Inheritance(file: "Store.swift", chapter: 4, isRecent: true),
      Inheritance(file: "Sessions.swift", chapter: 7, isRecent: true),
      Inheritance(file: "Disks.swift", chapter: 5),
    ],
    simulation: .init(
      .clusters(SnapshotsScenario.allCases.map { .init($0.rawValue, servers: $0.sizes) }),
      "your servers of chapter 9, and logs that are cut"),
    play: [
      .init(
        "simulate 9 --faults follower-away --open",
        "a server was away, and the log that it lacks is gone"),
      .init("finale --chapter 9", "a store that has run for long, and starts at once"),
    ])
}
