package import Grading

extension Rule {
  /// Returns a step's rule about requests that a former leader builds.
  package static func sendsAsLeader(step: String, name: String = "own-term") -> Rule {
    Rule(
      "\(step).\(name)",
      "A request must be built while its sender is the leader, and carry that term. A task may run "
        + "after the server has stepped down.", section: "§5.1, §5.2")
  }
}

/// What must hold however a leader's tasks are interrupted.
extension RandomHistory.Property {
  package static let sendsAsLeader: Self = Self(
    .sendsAsLeader(step: "3.7"), .sendsAsLeader(step: "4.9", name: "sends-as-leader"),
    .sendsAsLeader(step: "9.7"), in: "heartbeatIntervalElapsed")
  package static let keepsWorking: Self = Self(
    "After any timeouts and changes of leader, a server can still win an election and lead.",
    section: "§5.2", ids: ["3.7.keeps-working", "4.9.keeps-working", "9.7.keeps-working"],
    in: "heartbeatIntervalElapsed", "electionTimeoutElapsed")
}
