internal import Contracts
internal import Raft
internal import RaftTesting
internal import Simulator

extension WALChange: Describable {
  package var shortDescription: String {
    switch self {
    case .promise(let term, let votedFor):
      "term \(term), votedFor \(votedFor.map { "\($0)" } ?? "none")"
    case .entries(let entries, let index):
      "entries \(Log(entries).fullDescription) after index \(index)"
    }
  }

  package static var nilDescription: String { "nothing" }
}

extension PersistentState: Describable {
  package var shortDescription: String {
    WALChange.promise(term: currentTerm, votedFor: votedFor).shortDescription
      + ", log \(log.fullDescription)"
  }

  mutating func apply(_ change: WALChange) {
    switch change {
    case .promise(let term, let votedFor): (currentTerm, self.votedFor) = (term, votedFor)
    case .entries(let entries, let index):
      log.truncate(after: index)
      log.append(contentsOf: entries)
    }
  }

  /// Returns the request that takes a follower from `earlier` to this state, one event later.
  func request(since earlier: PersistentState) -> any RaftRequest {
    if log == earlier.log, let votedFor {
      return RequestVote(
        term: currentTerm, candidateID: votedFor == 1 ? 3 : votedFor, lastLogIndex: log.lastIndex,
        lastLogTerm: log.lastTerm)
    }
    let index = log.lastCommonIndex(with: earlier.log)
    return AppendEntries(
      term: currentTerm, leaderID: 2, prevLogIndex: index, prevLogTerm: log.term(at: index) ?? 0,
      entries: log.suffix(from: index.next))
  }

  /// Returns whether this state drops or changes a vote that `earlier` cast in the same term.
  func revokesVote(of earlier: PersistentState) -> Bool {
    currentTerm == earlier.currentTerm && ![nil, votedFor].contains(earlier.votedFor)
  }

  /// Returns whether this state preserves the term, vote, and entries of `states[offset]`.
  ///
  /// - Parameter states: The server's states, oldest first.
  func covers(stateAt offset: Int, in states: [PersistentState]) -> Bool {
    let required = states[offset]
    guard currentTerm >= required.currentTerm, !revokesVote(of: required) else { return false }
    // Ignore entries that a later leader overwrote, because they were never committed.
    let keptEnd = states[offset...].map { $0.log.lastCommonIndex(with: required.log) }.min() ?? 0
    return log.lastCommonIndex(with: required.log) >= keptEnd
  }
}

/// The state that the learner's code read from a disk, or the error that it threw.
typealias DiskReading = Result<PersistentState, any Error>

extension DiskReading {
  var state: PersistentState? { try? get() }

  var diskDescription: String {
    switch self {
    case .success(let state): "\(state.shortDescription) on disk"
    case .failure(let error): "an unreadable file on disk (\(error))"
    }
  }
}

extension LogEntry {
  init(_ term: Term, _ text: String) { self.init(term: term, command: Command(text)) }
}

extension DisksContract {
  /// Creates S1 without a harness. It can't reach its peers.
  static func offline(folder: SimulatedFolder? = nil) -> Self {
    let timer = RecordedTimer()
    return Self(
      ServerSetup(
        id: 1, peers: [2, 3], network: NoNetwork(), electionTimer: timer, heartbeatTimer: timer,
        directory: folder))
  }

  /// Calls the handlers that bring the server to `state`. Nothing is persisted.
  func advance(to state: PersistentState) {
    let earlier = report.persistent
    if state.votedFor == 1, state.currentTerm > earlier.currentTerm {
      observe(Term(state.currentTerm.number - 1))
      _ = becomeCandidate()
    } else {
      _ = deliver(AnyMessage(state.request(since: earlier)))
    }
  }

  /// Returns whether a change's record has the chapter's format.
  ///
  /// Only that format gets records of a megabyte, because a correct reader for another format might
  /// exceed the time limit.
  func usesChapterFormat(for change: WALChange = .promise(term: 1, votedFor: nil)) -> Bool {
    let payload = change.bytes
    return encodeRecord(change) == recordHeader(length: payload.count) + checksum(payload).bytes
      + payload
  }
}

/// Returns the start of a record in the chapter's format: its length, and the length's checksum.
func recordHeader(length: Int) -> [UInt8] {
  UInt32(length).bytes + checksum(UInt32(length).bytes).bytes
}

extension Result where Failure == any Error {
  /// Captures the value or error of an asynchronous closure.
  static func awaiting(
    isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Success
  ) async -> Result {
    do { return .success(try await body()) } catch { return .failure(error) }
  }

  var error: (any Error)? { if case .failure(let error) = self { error } else { nil } }

  var isFailure: Bool { error != nil }
}
