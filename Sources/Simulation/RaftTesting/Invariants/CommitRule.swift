/// The wording that the checks of the commit rule share.
package enum CommitRule {
  /// A check that never fires the heartbeat timer can't tell whether a leader appends a no-op, so
  /// every learner gets this explanation.
  package static let noOpCaveat: String =
    "Appending a no-op entry isn't enough, because a batch can end before it."

  package static let statement: String =
    "Only entries from the leader's current term are committed by counting replicas. " + noOpCaveat
}
