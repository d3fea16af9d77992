package import Grading

extension Rule {
  /// The statement of each step's rule about requests that a former leader builds.
  package static let sendsAsLeaderStatement: String =
    "A request must be built while its sender is the leader, and carry that term. A task may run "
    + "after the server has stepped down."
}

/// What must hold however a leader's tasks are interrupted.
extension RandomHistory.Property {
  package static let sendsAsLeader: Self = Self(
    Rule.sendsAsLeaderStatement, section: "§5.1, §5.2",
    ids: ["3.7.own-term", "4.9.sends-as-leader", "9.7.own-term"], in: "heartbeatIntervalElapsed")
  package static let keepsWorking: Self = Self(
    "After any timeouts and changes of leader, a server can still win an election and lead.",
    section: "§5.2", ids: ["3.7.keeps-working", "4.9.keeps-working", "9.7.keeps-working"],
    in: "heartbeatIntervalElapsed", "electionTimeoutElapsed")
}
