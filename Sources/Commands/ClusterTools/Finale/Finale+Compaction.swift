internal import Contracts
internal import Curriculum
internal import Feedback
internal import Grading

/// Fills the logs until they're compacted, for the finales of chapters 9 and 10.
///
/// Nothing here relies on an optional step. A leader may send entries only with its heartbeats, so
/// the writes are pipelined. It may also back up one entry per heartbeat, so no follower is allowed
/// to fall far behind.
extension Finale {
  /// How many keys to overwrite and verify. A low count keeps snapshots small.
  private static let keyCount: Int = 8
  /// How many writes are in flight at once.
  static let batchSize: Int = 100
  /// Every server must compact its log within this many writes. A follower applies them later than
  /// the leader does, and takes its snapshot only when it next persists.
  static let maxWrites: Int = CompactionLimit.maxAppliedEntries + 10 * batchSize

  /// Writes `count` values. The last one is verified later, and the rest only lengthen the log.
  mutating func writeBatch(_ count: Int = batchSize) throws {
    let filler: [KeyValue.Operation] = (1..<count).map {
      .put(key: "filler", value: "value-\(writeCount + $0)")
    }
    writeCount += client.pipeline(filler, timeout: Self.timeout)
    batchCount += 1
    try writeOnce(key: "key-\(batchCount % Self.keyCount)")
  }

  func missingSnapshot(on server: Int) -> RuleViolation {
    cluster.violation(
      "S\(server) took no snapshot during \(writeCount) writes to a small store.",
      "Step 9.3: a server keeps at most \(CompactionLimit.maxAppliedEntries) applied entries in "
        + "its log.", "§7", expected: "at least one snapshot", actual: "no snapshot")
  }
}
