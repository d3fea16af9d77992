internal import Raft
internal import RaftTesting

extension SearchSetup {
  /// The model checker's initial states for chapter 4.
  static let replication: [SearchSetup] = [
    SearchSetup(name: "three servers, fresh cluster", servers: 3, maxElections: 2, maxCommands: 2),
    SearchSetup(
      name: "Figure 8, with three servers", servers: 3, disks: PaperLogs.smallFigure8,
      maxElections: 2),
    SearchSetup(
      name: "Figure 7, with three servers", servers: 3, disks: PaperLogs.smallFigure7,
      maxElections: 2, maxCommands: 1),
    SearchSetup(
      name: "a follower with an empty log", servers: 3, disks: PaperLogs.emptyFollower,
      maxElections: 2, maxCommands: 1, maxRestarts: 1),
    SearchSetup(
      name: "two servers, fresh cluster", servers: 2, maxElections: 2, maxCommands: 2,
      maxRestarts: 1),
    SearchSetup(
      name: "four servers, uncommitted entries", servers: 4, disks: PaperLogs.fourServers,
      maxElections: 2),
  ]
}

extension PaperLogs {
  /// A minimal version of Figure 8, just before (c): index 2 is from term 2 on S1, missing on S2,
  /// and from term 3 on S3.
  static let smallFigure8 = [
    disk(1, 2, currentTerm: 3), disk(1, currentTerm: 3), disk(1, 3, currentTerm: 3),
  ]

  /// A future leader, a follower that's behind, and a follower with uncommitted entries.
  static let smallFigure7 = [
    disk(1, 1, 4, 4, currentTerm: 4), disk(1, currentTerm: 4), disk(1, 1, 2, 2, 2, currentTerm: 3),
  ]

  static let emptyFollower = [
    disk(1, 1, currentTerm: 1), disk(1, 1, currentTerm: 1), disk(currentTerm: 0),
  ]

  /// S1 and S2 have the most up-to-date log, but two of four servers aren't a quorum.
  static let fourServers = [
    disk(1, 2, currentTerm: 2), disk(1, 2, currentTerm: 2), disk(1, currentTerm: 2),
    disk(1, 1, currentTerm: 1),
  ]
}
