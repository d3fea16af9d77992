// You can ignore this file. It lets a State.swift from an earlier release compile beside today's
// provided files, and it has no effect on a current one.

import Contracts
import Raft

/// Shadows the protocol in Contracts, so that a legacy `State` adopts it without being edited.
protocol DisksChapter: Contracts.DisksChapter {
  @discardableResult func onState<T>(_ body: (isolated State) throws -> T) rethrows -> T
}

extension State {
  func onState<T>(_ body: (isolated State) throws -> T) rethrows -> T { try body(self) }
}

/// The current names, for members that a legacy file declares.
extension DisksChapter {
  var pendingClients: [LogIndex: CheckedContinuation<Outcome, Never>] {
    get { onState { $0.waiting } }
    _modify {
      var value = onState { exchange(&$0.waiting, with: [:]) }
      defer { onState { $0.waiting = value } }
      yield &value
    }
  }
  var commitContinuation: AsyncStream<Commit>.Continuation { onState { $0.committed } }
  @_disfavoredOverload
  func makeRequestVote() -> RequestVote { onState { $0.requestForVotes() } }
  @_disfavoredOverload
  func appendEntries(from request: AppendEntries) -> AppendEntries.Reply {
    onState { $0.takeEntries(of: request) }
  }
}

/// The released names, for members that a current file declares.
extension DisksChapter {
  func requestForVotes() -> RequestVote { onState { $0.makeRequestVote() } }
  func takeEntries(of request: AppendEntries) -> AppendEntries.Reply {
    onState { $0.appendEntries(from: request) }
  }
  func leadershipWon() { onState { $0.didBecomeLeader() } }
  func leadershipLost() { onState { $0.didStepDown() } }
  func conflict(at index: LogIndex) -> AppendEntries.Conflict {
    onState { $0.conflictHint(at: index) } ?? .init(term: nil, firstIndex: index)
  }
  func backingUp(from index: LogIndex, to hint: AppendEntries.Conflict?) -> LogIndex {
    onState { $0.nextIndex(afterRejectionAt: index, hint: hint) }
  }
  public func entries(for peer: ServerID) -> AppendEntries {
    onState { $0.makeAppendEntries(for: peer) }
  }
}

/// Fallbacks, which the calls above resolve to if `State` doesn't have the member.
extension ServerContract {
  fileprivate var waiting: [LogIndex: CheckedContinuation<Outcome, Never>] {
    get { missing() }
    set { missing() }
  }
  fileprivate var committed: AsyncStream<Commit>.Continuation { missing() }
  fileprivate func makeRequestVote() -> RequestVote { missing() }
  fileprivate func requestForVotes() -> RequestVote { missing() }
  fileprivate func appendEntries(from request: AppendEntries) -> AppendEntries.Reply { missing() }
  fileprivate func takeEntries(of request: AppendEntries) -> AppendEntries.Reply { missing() }
  fileprivate func didBecomeLeader() { missing() }
  fileprivate func didStepDown() { missing() }
  fileprivate func conflictHint(at index: LogIndex) -> AppendEntries.Conflict? { missing() }
  fileprivate func nextIndex(afterRejectionAt index: LogIndex, hint: AppendEntries.Conflict?)
    -> LogIndex
  { missing() }

  fileprivate func missing(_ member: String = #function) -> Never {
    fatalError("State doesn't declare \(member), under either its current or its earlier name.")
  }
}

/// Fallbacks that outrank the adapters in Contracts, which would call back into this file.
extension DisksChapter {
  fileprivate func makeAppendEntries(for peer: ServerID) -> AppendEntries { missing() }
}
