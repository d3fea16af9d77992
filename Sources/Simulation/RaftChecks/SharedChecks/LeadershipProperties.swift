package import Grading

/// What must hold however a leader's tasks are interrupted.
extension RandomHistory.Property {
  package static let sendsAsLeader: Self = Self(
    "A request must be built while its sender is still the leader. By the time a task runs or "
      + "resumes, the server may have stepped down.", section: "§5.1, §5.2",
    ids: ["3.7.own-term", "4.9.sends-as-leader", "9.7.own-term"], in: "heartbeatIntervalElapsed")
  package static let keepsWorking: Self = Self(
    "After any timeouts and changes of leader, a server can still win an election and lead.",
    section: "§5.2", ids: ["3.7.keeps-working", "4.9.keeps-working", "9.7.keeps-working"],
    in: "heartbeatIntervalElapsed", "electionTimeoutElapsed")
}
