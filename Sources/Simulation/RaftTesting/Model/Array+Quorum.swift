package import Raft

// These aren't generic, because callers in other files couldn't specialize them.
extension [Int] {
  /// The highest value that a quorum has reached, given one value for each server in the cluster.
  package var quorumValue: Int { sorted(by: >)[count / 2] }
}

extension [LogIndex] {
  /// The highest index that a quorum has reached, given one index for each server in the cluster.
  package var quorumValue: LogIndex { LogIndex(map(\.number).quorumValue) }
}

extension Array {
  /// Every subset, in the order of binary counting with the first element as the lowest bit.
  package var subsets: [[Element]] {
    reduce([[]]) { subsets, element in subsets + subsets.map { $0 + [element] } }
  }
}
