public import Raft

/// The requirements for your `State` in chapter 8: reads that bypass the log but are never stale
/// (Raft, §8).
public protocol ReadsContract: ReplicationContract {
  /// Returns the last index that this leader must apply before it serves a read that starts now.
  func readIndex() -> LogIndex

  // MARK: Async methods

  /// Confirms with a quorum that this server is still the leader.
  ///
  /// - Returns: True if the server stayed leader throughout the call, and a quorum confirmed its
  ///   leadership after the call began. False if it isn't the leader or loses its leadership.
  func confirmLeadership() async -> Bool

  /// Performs a linearizable read of `key` without appending to the log.
  ///
  /// - Returns: `.applied(.value(…))` on success, or `.refused` or `.unknown` if this server isn't
  ///   the leader or loses its leadership. Reads have no side effects, so they're safe to retry.
  func read(_ key: String) async -> Outcome

  /// Replies with the read index. A follower must apply its log through that index before it serves
  /// any read that began before this call.
  func receive(_ request: ReadIndex) async -> ReadIndex.Reply

  /// Performs a linearizable read of `key` on a follower, using a read index from the leader.
  func readAsFollower(_ key: String) async -> Outcome
}

extension ReadsContract {
  public static func usesReadIndex() -> Bool { true }

  /// Serves reads on any server without using the log, and submits all other commands as usual.
  public func serve(_ command: Command) async -> Outcome {
    guard case .get(let key)? = KeyValue.Operation(command) else { return await submit(command) }
    let report = report
    let isFollower = report.role != .leader && report.leader != nil
    return isFollower ? await readAsFollower(key) : await read(key)
  }

  public func handleRequest(_ request: AnyMessage) async -> AnyMessage? {
    guard let request = request.base as? ReadIndex else { return deliver(request) }
    return AnyMessage(await receive(request))
  }
}
