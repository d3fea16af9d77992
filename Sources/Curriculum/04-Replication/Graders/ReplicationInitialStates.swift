internal import Raft
internal import RaftTesting

extension SearchSetup {
  /// Where searches of replicated logs begin.
  static let replication: [SearchSetup] = [
    SearchSetup(
      name: "three servers, from the start", servers: 3, maxElections: 2, maxCommands: 2),
    SearchSetup(
      name: "Figure 8, with three servers", servers: 3, disks: PaperLogs.smallFigure8,
      maxElections: 2),
    SearchSetup(
      name: "Figure 7, with three servers", servers: 3, disks: PaperLogs.smallFigure7,
      maxElections: 2, maxCommands: 1),
    SearchSetup(
      name: "a follower without anything", servers: 3, disks: PaperLogs.emptyFollower,
      maxElections: 2,
      maxCommands: 1, maxRestarts: 1),
    SearchSetup(
      name: "two servers, from the start", servers: 2, maxElections: 2, maxCommands: 2,
      maxRestarts: 1),
    SearchSetup(
      name: "four servers, one entry each to lose", servers: 4, disks: PaperLogs.fourServers,
      maxElections: 2),
  ]
}

extension PaperLogs {
  /// Figure 8, before (c), with as few servers as it takes: S1 holds an entry of term 2 that no
  /// other server has, and S3 one of term 3.
  static let smallFigure8 = [disk(1, 2, term: 3), disk(1, term: 3), disk(1, 3, term: 3)]

  /// A future leader, a follower that is behind it, and one with an entry that was never committed.
  static let smallFigure7 = [
    disk(1, 1, 4, 4, term: 4), disk(1, term: 4), disk(1, 1, 2, 2, 2, term: 3),
  ]

  static let emptyFollower = [disk(1, 1, term: 1), disk(1, 1, term: 1), disk(term: 0)]

  /// S1 and S2 hold the log that is ahead, and two of four are no majority.
  static let fourServers = [
    disk(1, 2, term: 2), disk(1, 2, term: 2), disk(1, term: 2), disk(1, 1, term: 1),
  ]
}
