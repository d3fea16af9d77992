// You can ignore this file. It lets a State.swift from an earlier release compile beside today's
// provided files, and it has no effect on a current one.

import Contracts
import Raft

/// Shadows the protocol in Contracts, so that a legacy `State` adopts it without being edited.
protocol SnapshotsChapter: Contracts.SnapshotsChapter {
  func onState<T>(_ body: (isolated State) throws -> T) rethrows -> T
}

extension State {
  func onState<T>(_ body: (isolated State) throws -> T) rethrows -> T { try body(self) }
}

/// The current names, for members that a legacy file declares.
extension SnapshotsChapter {
  var pendingClients: [LogIndex: CheckedContinuation<Outcome, Never>] {
    get { onState { $0.waiting } }
    _modify {
      var value = onState { exchange(&$0.waiting, with: [:]) }
      defer { onState { $0.waiting = value } }
      yield &value
    }
  }
  var commitContinuation: AsyncStream<Commit>.Continuation { onState { $0.committed } }
  var transport: any Network { onState { $0.wire } }
  var directory: any DataFolder { onState { $0.folder } }
  var walFile: String { onState { $0.file } }
  var durableState: PersistentState {
    get { onState { $0.saved } }
    set { onState { $0.saved = newValue } }
  }
  @_disfavoredOverload
  func makeRequestVote() -> RequestVote { onState { $0.requestForVotes() } }
  @_disfavoredOverload
  func appendEntries(from request: AppendEntries) -> AppendEntries.Reply {
    onState { $0.takeEntries(of: request) }
  }
}

/// The released names, for members that a current file declares.
extension SnapshotsChapter {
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
  public func record(of change: Change) -> [UInt8] { onState { $0.encodeRecord(change) } }
  public func records(in bytes: [UInt8]) throws -> (changes: [Change], length: Int) {
    try onState { try $0.decodeRecords(bytes) } as ([Change], Int)
  }
  public func answer(_ request: AnyMessage) async throws -> AnyMessage? {
    try await asState.handleRequest(request)
  }
  public func rewrite() async throws { try await asState.compactWAL() }
  public func snapshot(in bytes: [UInt8]) throws -> Snapshot {
    try onState { try $0.decodeSnapshot(bytes) }
  }
  func file(of snapshot: Snapshot) -> [UInt8] { onState { $0.encodeSnapshot(snapshot) } }
  func write(_ bytes: [UInt8], toNew file: String) async throws {
    try await asState.writeAtomically(bytes, to: file)
  }
  func writeLog(of state: PersistentState) async throws {
    try await asState.rewriteWAL(with: state)
  }
}

extension Contracts.Door {
  init(server: State) { self.init(wrapping: Sender(server: server)) }

  private struct Sender: Network {
    let server: State

    func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
      if request is RequestVote { try await (server as any DisksContract).persist() }
      return try await server.wire.send(request, to: peer)
    }
  }
}

/// Fallbacks, which the calls above resolve to if `State` doesn't have the member.
extension ServerContract {
  fileprivate var waiting: [LogIndex: CheckedContinuation<Outcome, Never>] {
    get { missing() }
    set { missing() }
  }
  fileprivate var committed: AsyncStream<Commit>.Continuation { missing() }
  fileprivate var wire: any Network { missing() }
  fileprivate var folder: any DataFolder { missing() }
  fileprivate var file: String { missing() }
  fileprivate var saved: PersistentState {
    get { missing() }
    set { missing() }
  }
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
  fileprivate func encodeSnapshot(_ snapshot: Snapshot) -> [UInt8] { missing() }
  fileprivate func writeAtomically(_ bytes: [UInt8], to file: String) async throws { missing() }
  fileprivate func rewriteWAL(with state: PersistentState) async throws { missing() }

  fileprivate var asState: State { self as! State }

  fileprivate func missing(_ member: String = #function) -> Never {
    fatalError("State doesn't declare \(member), under either its current or its earlier name.")
  }
}

/// Fallbacks that outrank the adapters in Contracts, which would call back into this file.
extension SnapshotsChapter {
  fileprivate func makeAppendEntries(for peer: ServerID) -> AppendEntries { missing() }
  fileprivate func encodeRecord(_ change: Change) -> [UInt8] { missing() }
  fileprivate func decodeRecords(_ bytes: [UInt8]) throws -> (changes: [Change], validLength: Int) {
    missing()
  }
  fileprivate func handleRequest(_ request: AnyMessage) async throws -> AnyMessage? {
    deliver(request)
  }
  fileprivate func compactWAL() async throws { missing() }
  fileprivate func decodeSnapshot(_ bytes: [UInt8]) throws -> Snapshot { missing() }
}
