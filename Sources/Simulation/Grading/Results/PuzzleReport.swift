/// What a learner's moves did in each of a step's puzzles.
package struct PuzzleReport: Hashable, Codable, Sendable {
  package struct Puzzle: Hashable, Codable, Sendable {
    package let ruleID: String
    /// The call that returns the moves.
    package let call: String
    /// A sentence about the rule that the servers lack.
    package let flaw: String
    /// Why that rule exists.
    package let lesson: String
    package let rows: [Row]
    /// A sentence about how far the moves got.
    package let progress: String
    package let isSolved: Bool
    /// This means nothing unless the puzzle is solved.
    package var ownServers: OwnServers = .interrupted

    package init(
      ruleID: String, call: String, flaw: String, lesson: String, rows: [Row], progress: String,
      isSolved: Bool
    ) {
      self.ruleID = ruleID
      self.call = call
      self.flaw = flaw
      self.lesson = lesson
      self.rows = rows
      self.progress = progress
      self.isSolved = isSolved
    }
  }

  /// A move, and the servers' states after it.
  package struct Row: Hashable, Codable, Sendable {
    package let move: String
    package let servers: [Server]
    /// Why the move did less than it might have.
    package let remark: String?
    /// Whether any of the states differ from those before the move.
    package let hasEffect: Bool

    package init(move: String, servers: [Server], remark: String?, hasEffect: Bool) {
      self.move = move
      self.servers = servers
      self.remark = remark
      self.hasEffect = hasEffect
    }
  }

  package struct Server: Hashable, Codable, Sendable {
    package let role: String
    package let term: Int
    package let entryTerms: [Int]
    package let commitIndex: Int

    package init(role: String, term: Int, entryTerms: [Int], commitIndex: Int) {
      self.role = role
      self.term = term
      self.entryTerms = entryTerms
      self.commitIndex = commitIndex
    }
  }

  /// What the same moves did on the learner's own servers.
  package enum OwnServers: Hashable, Codable, Sendable {
    /// They did only what Raft allows. The sentence says what saved them.
    case safe(String)
    /// The sentence says where they went wrong.
    case faulty(String)
    /// They crashed, hung, or reached a `todo`.
    case interrupted
    case unfinished(step: String)

    var revealsBug: Bool {
      switch self {
      case .faulty, .interrupted: true
      case .safe, .unfinished: false
      }
    }
  }

  package var puzzles: [Puzzle] = []
  /// The rule of the puzzle to work on, or nil if they're all solved.
  var currentRuleID: String?

  package init() {}

  /// The index of the puzzle to work on, or nil if they're all solved.
  package var currentIndex: Int? { puzzles.firstIndex { $0.ruleID == currentRuleID } }

  package var solvedCount: Int { puzzles.count(where: \.isSolved) }

  /// Such as "2 of 3 puzzles solved".
  package var score: String { "\(solvedCount) of \(puzzles.count) puzzles solved" }

  /// Whether the puzzle to work on has any moves.
  package var isCurrentStarted: Bool { currentIndex.map { !puzzles[$0].rows.isEmpty } ?? false }
}
