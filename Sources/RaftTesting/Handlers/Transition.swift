package import Raft

/// One call of a server's rule: what the server had, what it got, what it said, what it has now.
package struct Transition<Call: HandlerCall>: Sendable {
  package let before: ServerReport
  package let call: Call
  package let output: Call.Output
  package let after: ServerReport
  /// What the rule did to the timers; nil where it left them alone.
  package let electionTimer, heartbeatTimer: RecordedTimer.Effect?
  /// What was known of the cluster before.
  package let history: ClusterHistory
}

extension Transition {
  package var serverID: ServerID { history.serverID }
  package var peers: [ServerID] { history.peers }
  /// How many servers there are, this one included.
  package var servers: Int { history.servers }
  package var isSingleServer: Bool { servers == 1 }

  /// Whether its election timer runs after the call.
  var isElectionTimerRunning: Bool {
    switch electionTimer {
    case .restarted, .fired: true
    case .stopped: false
    case nil: history.isElectionTimerRunning
    }
  }

  /// Its election timer is left alone. A leader's election timer does not matter, unless it
  /// elapses.
  var leavesElectionTimerAlone: Bool {
    after.role == .leader ? electionTimer != .fired : electionTimer == nil && isElectionTimerRunning
  }

  /// It leads, or its election timer runs.
  package var keepsElectionTimerRunning: Bool {
    leavesElectionTimerAlone || after.role != .leader && electionTimer == .restarted
  }

  /// No heartbeat is sent because of this, and none is put off.
  package var leavesHeartbeatTimerAlone: Bool {
    after.role == .leader ? heartbeatTimer == nil : heartbeatTimer != .fired
  }

  /// The servers that it may name as the leader of the term that it had: it may know more than it
  /// reports.
  var acceptableLeaders: [ServerID?] { [before.leader, history.leaders[before.currentTerm], nil] }

  /// What Figure 2 lists is as it was.
  package var keepsState: Bool { after.firstChange(since: before) == nil }

  package var changesNothing: Bool {
    keepsState && acceptableLeaders.contains(after.leader) && leavesElectionTimerAlone
      && leavesHeartbeatTimerAlone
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
package struct TransitionField<Call: HandlerCall, Value: Sendable>: Sendable {
  let name: String
  let source: RuleBreach.Source
  let value: @Sendable (Transition<Call>) -> Value
  /// What it was before; nil for a part of the answer.
  var previousValue: (@Sendable (Transition<Call>) -> Value)?

  /// A part of the server's report.
  package init(_ name: String, _ part: @escaping @Sendable (ServerReport) -> Value) {
    self.init(name) { report, _ in part(report) }
  }

  /// Something that follows from the server's report.
  package init(
    _ name: String, of report: @escaping @Sendable (ServerReport, Transition<Call>) -> Value
  ) {
    self.name = name
    source = .state
    value = { report($0.after, $0) }
    previousValue = { report($0.before, $0) }
  }

  /// A part of what the rule returned.
  package init(output name: String, _ value: @escaping @Sendable (Call.Output) -> Value) {
    self.name = name
    source = .output
    self.value = { value($0.output) }
  }

  init(timer name: String, _ value: @escaping @Sendable (Transition<Call>) -> Value) {
    self.name = name
    source = .timer
    self.value = value
  }
}

extension TransitionField {
  package static var currentTerm: TransitionField<Call, Term> {
    .init("currentTerm", \.currentTerm)
  }
  package static var votedFor: TransitionField<Call, ServerID?> { .init("votedFor", \.votedFor) }
  package static var leader: TransitionField<Call, ServerID?> { .init("leader", \.leader) }
  package static var role: TransitionField<Call, Role> { .init("role", \.role) }
  package static var votes: TransitionField<Call, Set<ServerID>> { .init("votes", \.votes) }
  package static var log: TransitionField<Call, Log> { .init("log", \.log) }
  package static var commitIndex: TransitionField<Call, LogIndex> {
    .init("commitIndex", \.commitIndex)
  }
  package static var lastApplied: TransitionField<Call, LogIndex> {
    .init("lastApplied", \.lastApplied)
  }
  /// All that it said.
  package static var output: TransitionField<Call, Call.Output> { .init(output: "") { $0 } }
}

extension TransitionField where Value == RecordedTimer.Effect? {
  package static var electionTimer: Self { Self(timer: "election timer") { $0.electionTimer } }
  package static var heartbeatTimer: Self { Self(timer: "heartbeat timer") { $0.heartbeatTimer } }
}

extension TransitionField where Call == RequestVote {
  package static var voteGranted: TransitionField<Call, Bool> {
    .init(output: "voteGranted") { $0.voteGranted }
  }
  package static var replyTerm: TransitionField<Call, Term> { .init(output: "term") { $0.term } }
}

extension TransitionField where Call == AppendEntries {
  package static var success: TransitionField<Call, Bool> {
    .init(output: "success") { $0.success }
  }
  package static var replyTerm: TransitionField<Call, Term> { .init(output: "term") { $0.term } }
}
