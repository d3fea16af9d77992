extension Array where Element: Comparable {
  /// The highest value that a quorum has reached, given one value for each server in the cluster.
  package var quorumValue: Element { sorted(by: >)[count / 2] }
}
