package import Raft

// A leader may leave out the peers for which it still has the initial values.
extension ServerReport {
  package func matchIndex(peer: ServerID) -> LogIndex { matchIndex[peer] ?? 0 }
  package func nextIndex(peer: ServerID) -> LogIndex { nextIndex[peer] ?? log.lastIndex.next }

  package func matchIndexes(for peers: [ServerID]) -> [ServerID: LogIndex] {
    Dictionary(uniqueKeysWithValues: peers.map { ($0, matchIndex(peer: $0)) })
  }

  package func nextIndexes(for peers: [ServerID]) -> [ServerID: LogIndex] {
    Dictionary(uniqueKeysWithValues: peers.map { ($0, nextIndex(peer: $0)) })
  }

  /// Returns the match index of every server, including this one, in descending order.
  package func sortedMatchIndexes(for peers: [ServerID]) -> [LogIndex] {
    (peers.map(matchIndex(peer:)) + [log.lastIndex]).sorted(by: >)
  }
}
