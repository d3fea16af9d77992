internal import Synchronization

/// Counts the entries read from logs, so that graders can measure work without timing it.
///
/// The count covers the whole process, which grades one check at a time. Real servers never count.
package enum LogReads {
  private static let isCounting: Atomic<Bool> = Atomic(false)
  private static let count: Atomic<Int> = Atomic(0)

  /// Runs `body`, and returns how many entries were read or copied in the meantime.
  nonisolated(nonsending) package static func count(
    during body: nonisolated(nonsending) () async -> Void
  ) async -> Int {
    count.store(0, ordering: .relaxed)
    isCounting.store(true, ordering: .relaxed)
    await body()
    isCounting.store(false, ordering: .relaxed)
    return count.load(ordering: .relaxed)
  }

  static func record(_ entries: Int) {
    if isCounting.load(ordering: .relaxed) { count.wrappingAdd(entries, ordering: .relaxed) }
  }
}
