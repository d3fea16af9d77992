package import Grading

extension Rule {
  package static let currentTermOnly = Rule(
    "4.6.current-term-only",
    "Only entries from the leader's current term are committed by counting replicas.",
    section: "§5.4.2, Figure 8")
}

/// The wording that the checks of the commit rule share.
package enum CommitRule {
  /// For a leader that has appended a no-op. Chapter 4's other learners haven't met that word.
  package static let noOpCaveat = Fact(
    "no-op", "S1 appended one, but that isn't enough, because a batch can end before it")
}
