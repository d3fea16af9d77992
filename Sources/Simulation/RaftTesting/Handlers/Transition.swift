package import Raft

/// One handler call, with its result and the server's state before and after.
///
/// It's a class because it's large, and unoptimized rules would copy it for every condition.
package final class Transition<Call: HandlerCall>: Sendable {
  package let before: ServerReport
  package let call: Call
  package let output: Call.Output
  package let after: ServerReport
  /// What the handler did to each timer, or nil if it didn't touch the timer.
  package let electionTimer, heartbeatTimer: RecordedTimer.Effect?
  /// What was known about the cluster before the call.
  package let history: ClusterHistory

  init(
    before: ServerReport, call: Call, output: Call.Output, after: ServerReport,
    electionTimer: RecordedTimer.Effect?, heartbeatTimer: RecordedTimer.Effect?,
    history: ClusterHistory
  ) {
    self.before = before
    self.call = call
    self.output = output
    self.after = after
    self.electionTimer = electionTimer
    self.heartbeatTimer = heartbeatTimer
    self.history = history
  }
}

extension Transition {
  package var serverID: ServerID { history.serverID }
  package var peers: [ServerID] { history.peers }
  package var clusterSize: Int { history.clusterSize }
  package var isSingleServer: Bool { clusterSize == 1 }

  var isElectionTimerRunning: Bool {
    switch electionTimer {
    case .restarted, .fired: true
    case .stopped: false
    case nil: history.isElectionTimerRunning
    }
  }

  /// Whether the election timer is running and untouched. A leader may do anything but fire it.
  var leavesElectionTimerUnchanged: Bool {
    after.role == .leader ? electionTimer != .fired : electionTimer == nil && isElectionTimerRunning
  }

  package var keepsElectionTimerRunning: Bool {
    leavesElectionTimerUnchanged || after.role != .leader && electionTimer == .restarted
  }

  /// Whether the handler neither triggered nor postponed a heartbeat.
  package var leavesHeartbeatTimerUnchanged: Bool {
    after.role == .leader ? heartbeatTimer == nil : heartbeatTimer != .fired
  }

  /// The valid values for `leader` if the term didn't change: this term's known leader, or nil.
  var acceptableLeaders: [ServerID?] { [before.leader, history.leaders[before.currentTerm], nil] }

  /// Whether the state listed in Figure 2 is unchanged.
  package var keepsState: Bool { after.firstChange(since: before) == nil }

  package var changesNothing: Bool {
    keepsState && acceptableLeaders.contains(after.leader) && leavesElectionTimerUnchanged
      && leavesHeartbeatTimerUnchanged
  }
}

extension ServerReport {
  typealias FieldChange = (name: String, old: any Describable, new: any Describable)

  /// Returns the first field that has changed, ignoring fields that the current role doesn't use.
  func firstChange(since earlier: Self) -> FieldChange? {
    func change<Value: Equatable & Describable>(
      _ name: String, _ field: (Self) -> Value, if isRelevant: Bool = true
    ) -> FieldChange? {
      let (old, new) = (field(earlier), field(self))
      return isRelevant && old != new ? (name, old, new) : nil
    }
    return change("currentTerm", \.currentTerm) ?? change("votedFor", \.votedFor)
      ?? change("role", \.role) ?? change("votes", \.votes, if: role == .candidate)
      ?? change("log", \.log) ?? change("commitIndex", \.commitIndex)
      ?? change("nextIndex", \.nextIndex, if: role == .leader)
      ?? change("matchIndex", \.matchIndex, if: role == .leader)
  }
}

/// A value that a transition produces, with the name to show if it's wrong.
package struct TransitionField<Call: HandlerCall, Value: Sendable>: Sendable {
  let name: String
  let source: RuleFailure.Source
  let value: @Sendable (Transition<Call>) -> Value
  /// The value before the call. Nil unless this is a field of the server's state.
  var previousValue: (@Sendable (Transition<Call>) -> Value)?

  package init(_ name: String, _ field: @escaping @Sendable (ServerReport) -> Value) {
    self.init(name) { report, _ in field(report) }
  }

  /// Creates a field that's derived from the server's state.
  package init(
    _ name: String, value report: @escaping @Sendable (ServerReport, Transition<Call>) -> Value
  ) {
    self.name = name
    source = .state
    value = { report($0.after, $0) }
    previousValue = { report($0.before, $0) }
  }

  /// Creates a field of the handler's return value.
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
  /// The entire return value.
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
