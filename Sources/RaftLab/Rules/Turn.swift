package import Raft

/// One call of a server's rule: what the server had, what it got, what it said, what it has now.
package struct Turn<Got: Call>: Sendable {
  package let had: ServerReport
  package let got: Got
  package let said: Got.Said
  package let has: ServerReport
  /// What the rule did to the timers; nil where it left them alone.
  package let electionTimer, heartbeatTimer: RecordedTimer.Effect?
  /// What was known of the cluster before.
  package let known: History
}

extension Turn {
  package var me: ServerID { known.me }
  package var peers: [ServerID] { known.peers }
  /// How many servers there are, this one included.
  package var servers: Int { known.servers }
  package var isAlone: Bool { servers == 1 }

  /// Whether its election timer runs after the call.
  var isTimerRunning: Bool {
    switch electionTimer {
    case .restarted, .fired: true
    case .stopped: false
    case nil: known.isTimerRunning
    }
  }

  /// Its election timer is left alone. A leader's election timer does not matter, unless it
  /// elapses.
  var keepsWaiting: Bool {
    has.role == .leader ? electionTimer != .fired : electionTimer == nil && isTimerRunning
  }

  /// It leads, or its election timer runs.
  package var isWaiting: Bool {
    keepsWaiting || has.role != .leader && electionTimer == .restarted
  }

  /// No heartbeat is sent because of this, and none is put off.
  package var keepsBeating: Bool {
    has.role == .leader ? heartbeatTimer == nil : heartbeatTimer != .fired
  }

  /// The servers that it may name as the leader of the term that it had: it may know more than it
  /// reports.
  var sameLeader: [ServerID?] { [had.leader, known.leaders[had.currentTerm], nil] }

  /// What Figure 2 lists is as it was.
  package var keepsState: Bool { has.firstChange(since: had) == nil }

  package var changesNothing: Bool {
    keepsState && sameLeader.contains(has.leader) && keepsWaiting && keepsBeating
  }
}

extension ServerReport {
  /// What it has that differs from an earlier report and means something, by its name: only a
  /// candidate's votes mean anything, say.
  func firstChange(since earlier: Self) -> (
    name: String, was: any Describable, is: any Describable
  )? {
    func change<Value: Equatable & Describable>(
      _ name: String, _ part: (Self) -> Value, if counts: Bool = true
    ) -> (name: String, was: any Describable, is: any Describable)? {
      let (was, now) = (part(earlier), part(self))
      return counts && was != now ? (name, was, now) : nil
    }
    return change("currentTerm", \.currentTerm) ?? change("votedFor", \.votedFor)
      ?? change("role", \.role) ?? change("votes", \.votes, if: role == .candidate)
      ?? change("log", \.log) ?? change("commitIndex", \.commitIndex)
      ?? change("nextIndex", \.nextIndex, if: role == .leader)
      ?? change("matchIndex", \.matchIndex, if: role == .leader)
  }
}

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
  package init(_ name: String, _ part: @escaping @Sendable (ServerReport) -> Value) {
    self.init(name) { report, _ in part(report) }
  }

  /// Something that follows from the server's report.
  package init(_ name: String, of report: @escaping @Sendable (ServerReport, Turn<Got>) -> Value) {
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

extension Field {
  package static var currentTerm: Field<Got, Term> { .init("currentTerm", \.currentTerm) }
  package static var votedFor: Field<Got, ServerID?> { .init("votedFor", \.votedFor) }
  package static var leader: Field<Got, ServerID?> { .init("leader", \.leader) }
  package static var role: Field<Got, Role> { .init("role", \.role) }
  package static var votes: Field<Got, Set<ServerID>> { .init("votes", \.votes) }
  package static var log: Field<Got, Log> { .init("log", \.log) }
  package static var commitIndex: Field<Got, LogIndex> { .init("commitIndex", \.commitIndex) }
  package static var lastApplied: Field<Got, LogIndex> { .init("lastApplied", \.lastApplied) }
  /// All that it said.
  package static var answer: Field<Got, Got.Said> { .init(said: "") { $0 } }
}

extension Field where Value == RecordedTimer.Effect? {
  package static var electionTimer: Self { Self(timer: "election timer") { $0.electionTimer } }
  package static var heartbeatTimer: Self { Self(timer: "heartbeat timer") { $0.heartbeatTimer } }
}

extension Field where Got == RequestVote {
  package static var voteGranted: Field<Got, Bool> { .init(said: "voteGranted") { $0.voteGranted } }
  package static var replyTerm: Field<Got, Term> { .init(said: "term") { $0.term } }
}

extension Field where Got == AppendEntries {
  package static var success: Field<Got, Bool> { .init(said: "success") { $0.success } }
  package static var replyTerm: Field<Got, Term> { .init(said: "term") { $0.term } }
}
