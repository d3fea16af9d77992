internal import Lab
package import Raft
internal import Simulator

/// A part of what came of a call, by the name that Figure 2 gives it.
///
/// A clause says what is right for a field, so that a verdict can say which value is wrong.
package struct Field<Got: Call, Value: Sendable>: Sendable {
  let name: String
  let place: Breach.Place
  let value: @Sendable (Turn<Got>) -> Value
  /// What it was before; nil for a part of the answer.
  var before: (@Sendable (Turn<Got>) -> Value)?

  /// A part of the server's report.
  package init(_ name: String, _ part: any KeyPath<ServerReport, Value> & Sendable) {
    self.name = name
    place = .has
    value = { $0.has[keyPath: part] }
    before = { $0.had[keyPath: part] }
  }

  /// Something that follows from the server's report.
  package init(
    _ name: String,
    of report: @escaping @Sendable (ServerReport, Turn<Got>) -> Value
  ) {
    self.name = name
    place = .has
    value = { report($0.has, $0) }
    before = { report($0.had, $0) }
  }

  /// A part of what the rule returned.
  package init(said name: String, _ value: @escaping @Sendable (Got.Said) -> Value) {
    self.name = name
    place = .said
    self.value = { value($0.said) }
  }

  init(timer name: String, _ value: @escaping @Sendable (Turn<Got>) -> Value) {
    self.name = name
    place = .timer
    self.value = value
  }
}

// MARK: - What a server has

extension Field where Value == Term {
  package static var currentTerm: Self { Self("currentTerm", \.currentTerm) }
}
extension Field where Value == ServerID? {
  package static var votedFor: Self { Self("votedFor", \.votedFor) }
  package static var leader: Self { Self("leader", \.leader) }
}
extension Field where Value == Role {
  package static var role: Self { Self("role", \.role) }
}
extension Field where Value == Set<ServerID> {
  package static var votes: Self { Self("votes", \.votes) }
}
extension Field where Value == Log {
  package static var log: Self { Self("log", \.log) }
}
extension Field where Value == LogIndex {
  package static var commitIndex: Self { Self("commitIndex", \.commitIndex) }
  package static var lastApplied: Self { Self("lastApplied", \.lastApplied) }
}

// MARK: - What it said

extension Field where Got == RequestVote, Value == Bool {
  package static var voteGranted: Self { Self(said: "voteGranted") { $0.voteGranted } }
}
extension Field where Got == RequestVote, Value == Term {
  package static var replyTerm: Self { Self(said: "term") { $0.term } }
}
extension Field where Got: LeadersMessage, Value == Term {
  package static var replyTerm: Self { Self(said: "term") { $0.term } }
}
extension Field where Got == AppendEntries, Value == Bool {
  package static var success: Self { Self(said: "success") { $0.success } }
}
extension Field where Value == Got.Said {
  /// All that it said.
  package static var answer: Self { Self(said: "") { $0 } }
}
