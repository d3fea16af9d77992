package import Raft

/// One call of a server's rule: what the server had, what it got, what it said, what it has now.
package struct Turn<Got: Call>: Sendable {
  package let me: ServerID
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
  package var keepsState: Bool { has.isLike(had) }

  package var changesNothing: Bool {
    keepsState && sameLeader.contains(has.leader) && keepsWaiting && keepsBeating
  }
}

extension ServerReport {
  /// Whether a rule could tell the two apart: only a candidate's votes mean anything, say.
  func isLike(_ other: Self) -> Bool { firstChange(since: other) == nil }

  /// What it has that differs from an earlier report and means something, by its name.
  func firstChange(since earlier: Self) -> (
    name: String, was: any Describable, is: any Describable
  )? {
    func change<Value: Equatable & Describable>(
      _ name: String, _ part: KeyPath<Self, Value>, if counts: Bool = true
    ) -> (name: String, was: any Describable, is: any Describable)? {
      let (was, now) = (earlier[keyPath: part], self[keyPath: part])
      return counts && was != now ? (name, was, now) : nil
    }
    return change("currentTerm", \.currentTerm) ?? change("votedFor", \.votedFor)
      ?? change("role", \.role) ?? change("votes", \.votes, if: role == .candidate)
      ?? change("log", \.log) ?? change("commitIndex", \.commitIndex)
      ?? change("nextIndex", \.nextIndex, if: role == .leader)
      ?? change("matchIndex", \.matchIndex, if: role == .leader)
  }
}

// MARK: - What it did to its timers

extension Field where Value == RecordedTimer.Effect? {
  package static var electionTimer: Self { Self(timer: "election timer") { $0.electionTimer } }
  package static var heartbeatTimer: Self { Self(timer: "heartbeat timer") { $0.heartbeatTimer } }
}
