public import Raft

/// The requirements for your `State` in chapter 4: a server that replicates its log (§5.3, §5.4).
public protocol ReplicationContract: ServerContract {
  associatedtype Store: StateMachine

  /// The state machine: a key-value store that reflects every command this server has applied.
  var store: Store { get }

  /// The committed entries in log order, each delivered once per run of the server (§5.3).
  ///
  /// The consumer may be slow or stop reading, so handlers and replies must never wait for it.
  nonisolated var commits: AsyncStream<CommittedEntry> { get }

  // MARK: Synchronous methods

  /// Returns whether the candidate's log is at least as up to date as this server's (§5.4.1).
  func isUpToDate(_ request: RequestVote) -> Bool
  /// Appends a client's command to the log, if this server is the leader.
  func propose(_ command: Command) -> ProposalResult
  /// Returns the next request to send to `peer`.
  func makeAppendEntries(for peer: ServerID) -> AppendEntries
  /// Commits the log through the last current-term entry that a quorum has stored (§5.4.2).
  func advanceCommitIndex()

  // MARK: Async methods

  /// Proposes a client's command and waits for its outcome.
  ///
  /// The wait can last as long as the server remains leader, because the call isn't canceled when a
  /// client gives up.
  func submit(_ command: Command) async -> Outcome

  /// The host's entry point for a client's command.
  ///
  /// By default, this calls `submit`. A chapter that handles some commands differently replaces the
  /// default in its own protocol extension.
  func serve(_ command: Command) async -> Outcome

  /// Returns whether `serve` handles reads without appending to the log.
  static func usesReadIndex() -> Bool

  // MARK: Puzzles (step 4.12)

  /// Returns moves that overwrite a committed entry if servers vote for any log.
  static func anyLogPuzzle() -> [PuzzleMove]
  /// Returns moves that overwrite a committed entry if voters compare only the logs' lengths.
  static func longerLogPuzzle() -> [PuzzleMove]
  /// Returns moves that overwrite a committed entry if leaders count copies of old terms' entries.
  static func oldTermPuzzle() -> [PuzzleMove]
}

// The chapters that build on this one have no puzzles.
extension ReplicationContract {
  public static func anyLogPuzzle() -> [PuzzleMove] { [] }
  public static func longerLogPuzzle() -> [PuzzleMove] { [] }
  public static func oldTermPuzzle() -> [PuzzleMove] { [] }
}

extension ReplicationContract {
  public static func usesReadIndex() -> Bool { false }
  public func serve(_ command: Command) async -> Outcome { await submit(command) }
}

/// A committed log entry and its index. `term` is the entry's term, not the server's current term.
public struct CommittedEntry: Hashable, Codable, Sendable {
  /// The entry's position in the log.
  public let index: LogIndex
  /// The term in which a leader created the entry.
  public let term: Term
  /// The command for the state machine.
  public let command: Command

  /// Creates a record of the committed entry at `index`.
  public init(index: LogIndex, term: Term, command: Command) {
    self.index = index
    self.term = term
    self.command = command
  }
}

extension CommittedEntry: BuiltInDescribable {
  public var builtInDescription: String {
    "CommittedEntry(index: \(index), term: \(term), command: \(command.compactDescription))"
  }
}

/// A server's immediate response to a proposed command (Raft, §8).
public enum ProposalResult: Hashable, Codable, Sendable {
  /// The leader appended the command. The command is committed if and only if an entry with this
  /// index and term is committed.
  case accepted(index: LogIndex, term: Term)
  /// This server rejected the command. `leader` is the current leader, if known.
  case refused(leader: ServerID?)
}
