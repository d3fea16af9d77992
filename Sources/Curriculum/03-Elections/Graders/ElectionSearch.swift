internal import Raft
internal import RaftLab

extension SearchStart {
  /// Where searches of elections begin.
  static let elections: [SearchStart] = [
    SearchStart(name: "two servers, from the start", servers: 2, timeouts: 3, restarts: 1),
    SearchStart(name: "three servers, from the start", servers: 3, timeouts: 3, restarts: 1),
    SearchStart(name: "four servers, from the start", servers: 4, timeouts: 2),
    SearchStart(
      name: "S1 has voted for S2, and crashes", servers: 3,
      disks: [
        PersistentState(currentTerm: 1, votedFor: 2), PersistentState(currentTerm: 1, votedFor: 2),
        PersistentState(),
      ], timeouts: 2, restarts: 1),
  ]
}
