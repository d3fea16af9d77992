import Contracts
import Raft

/// The solution to chapter 5. `carry 9` replaces these functions with your own.
extension State {
  // MARK: - The write-ahead log

  /// Encodes a change as a record that `records(in:)` can read back and verify.
  public func record(of change: Change) -> [UInt8] {
    let bytes = change.bytes
    let length = UInt32(bytes.count).bytes
    return length + checksum(length).bytes + checksum(bytes).bytes + bytes
  }

  /// Returns a file's changes and its valid length, which excludes any torn write.
  public func records(in bytes: [UInt8]) throws -> (changes: [Change], length: Int) {
    var changes: [Change] = []
    var offset = 0
    // Each record starts with a 12-byte header. An incomplete last record is a torn write.
    while offset + 12 <= bytes.count {
      let length = bytes[offset..<offset + 4]
      guard UInt32(bytes[offset + 4..<offset + 8]) == checksum(length) else {
        throw Damage(at: offset, "length checksum mismatch")
      }
      // 0xFFFFFFFF is its own checksum, so a header of all ones would look like a torn write.
      guard UInt32(length) != .max else { throw Damage(at: offset, "invalid length") }
      let end = offset + 12 + Int(UInt32(length))
      guard end <= bytes.count else { break }
      let change = bytes[offset + 12..<end]
      guard UInt32(bytes[offset + 8..<offset + 12]) == checksum(change) else {
        throw Damage(at: offset, "payload checksum mismatch")
      }
      changes.append(try Change(change))
      offset = end
    }
    return (changes, offset)
  }

  /// Returns the changes that turn `earlier` into `later`, or none if the states are equal.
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

  /// Passes a request to its handler, and replies once the state it depends on is durable.
  public func answer(_ request: AnyMessage) async throws -> AnyMessage? {
    let reply = deliver(request)
    try await save()
    return reply
  }

  // MARK: - The leader's own disk

  /// Commits the last entry that's durable on a quorum, if it's from this term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    guard role == .leader else { return }
    let own = log.lastCommonIndex(with: saved.log)
    let held = (peers.map { matchIndex[$0] ?? 0 } + [own]).sorted(by: >)
    let majority = held[held.count / 2]
    guard majority > commitIndex, log.term(at: majority) == currentTerm else { return }
    commitIndex = majority
    applyCommitted()
    // Optional: send any entries that arrived in the meantime right away.
    if commitIndex < log.lastIndex { heartbeatTimer.fire() }
  }

  /// Submits a client's command to the cluster and waits for the outcome (§8).
  public func submit(_ command: Command) async -> Outcome {
    guard role == .leader else { return .refused(leader: leader) }
    return await withCheckedContinuation { client in
      waiting[log.lastIndex.next] = client
      _ = propose(command)
      // Persist in parallel with replication. If the disk fails, the host stops the server.
      Task { try? await save() }
    }
  }
}
