internal import Lab

extension Chapter {
  static let disks = Chapter(
    5, "05-Disks", "Disks",
    [
      Step("5.1", "A record", ["record"]),
      Step("5.2", "The torn end", ["records"]),
      Step("5.3", "What has changed", ["changes"]),
      Step("5.4", "Once more from the start", ["replay"]),
      Step("5.5", "Saving", ["save"]),
      Step("5.6", "Opening", ["open"]),
      Step("5.7", "Save before you speak", ["answer", "send"]),
      Step("5.8", "The leader's own disk", ["advanceCommitIndex", "submit"]),
      Step("5.9", "A new file", ["rewrite"]),
      Step("5.10", "The cluster", []),
      Step("5.11", "One sync for many saves", ["save"], isExtra: true),
    ],
    inheriting: [
      Inheritance(file: "Elections.swift", chapter: 3),
      Inheritance(file: "Replication.swift", chapter: 4),
    ],
    simulation: .init(
      .clusters(DisksScenario.allCases.map { .init($0.rawValue, servers: $0.sizes) }),
      "your servers of chapter 5, and what is on their disks"),
    play: [
      .init(
        "simulate 5 --faults power-cut --seed 31 --open",
        "a server loses its power: memory and disk"),
      .init("finale --chapter 5", "real files, and power cuts"),
    ])
}
