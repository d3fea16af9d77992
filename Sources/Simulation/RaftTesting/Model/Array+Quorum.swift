extension Array where Element: Comparable {
  /// The highest value that a quorum has reached, given one value for each server in the cluster.
  package var quorumValue: Element { sorted(by: >)[count / 2] }
}

extension Array {
  /// Every subset, in the order of binary counting with the first element as the lowest bit.
  package var subsets: [[Element]] {
    reduce([[]]) { subsets, element in subsets + subsets.map { $0 + [element] } }
  }
}
