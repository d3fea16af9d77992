/// The limit that step 9.3 sets on a compaction policy. The grader and the finales share it.
package enum CompactionLimit {
  /// The most applied entries that a server with a small store may keep in its log.
  package static let maxAppliedEntries: Int = 25_000
}
