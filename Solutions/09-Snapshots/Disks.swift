import Contracts
import Raft

/// The solution to chapter 5. `carry 9` replaces these functions with your own.
extension State {
  // MARK: - The write-ahead log

  /// A change as it stands in the file, so that `records` can read it.
  public func record(of change: Change) -> [UInt8] {
    let bytes = change.bytes
    let length = UInt32(bytes.count).bytes
    return length + checksum(length).bytes + checksum(bytes).bytes + bytes
  }

  /// The changes whose records stand in a file, and how long the file is without a torn end.
  public func records(in bytes: [UInt8]) throws -> (changes: [Change], length: Int) {
    var changes: [Change] = []
    var place = 0
    // A record begins with three numbers. Where the file ends before a record does, it was torn.
    while place + 12 <= bytes.count {
      let length = bytes[place..<place + 4]
      guard UInt32(bytes[place + 4..<place + 8]) == checksum(length) else {
        throw Damage(at: place, "the length does not fit its checksum")
      }
      let end = place + 12 + Int(UInt32(length))
      guard end <= bytes.count else { break }
      let change = bytes[place + 12..<end]
      guard UInt32(bytes[place + 8..<place + 12]) == checksum(change) else {
        throw Damage(at: place, "the change does not fit its checksum")
      }
      changes.append(try Change(change))
      place = end
    }
    return (changes, place)
  }

  /// What leads from one state to the next: nothing where nothing has changed.
  public func changes(from earlier: PersistentState, to later: PersistentState) -> [Change] {
    var changes: [Change] = []
    if earlier.currentTerm != later.currentTerm || earlier.votedFor != later.votedFor {
      changes.append(.promise(term: later.currentTerm, votedFor: later.votedFor))
    }
    let common = later.log.lastCommonIndex(with: earlier.log)
    if common < earlier.log.lastIndex || common < later.log.lastIndex {
      changes.append(.entries(later.log.suffix(from: common.next), after: common))
    }
    return changes
  }

  // MARK: - Persisting before sending

  /// Hands a request to its rule, and returns the reply once the disk covers it.
  public func answer(_ request: AnyMessage) async throws -> AnyMessage? {
    let reply = deliver(request)
    try await save()
    return reply
  }

  // MARK: - The leader's own disk

  /// Commits what a majority of disks holds, if it ends with an entry of this term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    guard role == .leader else { return }
    let own = log.lastCommonIndex(with: saved.log)
    let held = (peers.map { matchIndex[$0] ?? 0 } + [own]).sorted(by: >)
    let majority = held[held.count / 2]
    guard majority > commitIndex, log.term(at: majority) == currentTerm else { return }
    commitIndex = majority
    applyCommitted()
    // What has come meanwhile need not wait for the next heartbeat.
    if commitIndex < log.lastIndex { heartbeatTimer.fire() }
  }

  /// Hands a client's command to the cluster, and waits for what becomes of it (§8).
  public func submit(_ command: Command) async -> Outcome {
    guard role == .leader else { return .refused(leader: leader) }
    return await withCheckedContinuation { client in
      waiting[log.lastIndex.next] = client
      _ = propose(command)
      // Write to this disk while the peers write to theirs. If it fails, the host stops the server.
      Task { try? await save() }
    }
  }
}
