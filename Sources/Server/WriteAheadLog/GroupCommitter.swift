internal import Platform
internal import Raft
internal import Synchronization

/// Callbacks that are waiting for the same save, and the newest state that any of them needs.
struct CommitBatch<Callback: Sendable> {
  var state: PersistentState
  var callbacks: [Callback] = []

  mutating func add(_ callback: Callback, for state: PersistentState) {
    self.state = state
    callbacks.append(callback)
  }
}

/// Implements group commit, in which many saves share one fsync.
///
/// Saves that arrive while the disk is busy all wait for the next fsync, so a slow disk produces
/// larger batches rather than a longer queue. Only the worker thread accesses the file.
final class GroupCommitter: @unchecked Sendable {
  /// Called with nil once the state is durable, or with an error if the save fails.
  typealias Completion = @Sendable ((any Error)?) -> Void

  private struct Queue {
    var durableState: PersistentState
    var currentBatch: CommitBatch<Completion>?
    var nextBatch: CommitBatch<Completion>?
    var failure: (any Error)?
    var statistics = DiskStatistics()
  }

  private let worker = BlockingWorker("raft log")
  private let file: WriteAheadLog
  private let queue: Mutex<Queue>

  init(_ file: sending WriteAheadLog) {
    queue = Mutex(Queue(durableState: file.state))
    self.file = file
  }

  var statistics: DiskStatistics { queue.withLock { $0.statistics } }

  /// Persists `state` and calls `completion` once it's durable, or immediately if it already is.
  ///
  /// States must arrive in order, so don't suspend between reading `state` and calling this method.
  /// A newer state supersedes any state that's still waiting, and both saves complete together.
  func save(_ state: PersistentState, then completion: @escaping Completion) {
    let (isComplete, failure, startsWorker) = queue.withLock {
      queue -> (Bool, (any Error)?, Bool) in
      if let failure = queue.failure { return (true, failure, false) }
      if queue.nextBatch != nil {
        queue.nextBatch?.add(completion, for: state)
      } else if let current = queue.currentBatch {
        if current.state == state {
          queue.currentBatch?.callbacks.append(completion)
        } else {
          queue.nextBatch = CommitBatch(state: state, callbacks: [completion])
        }
      } else if queue.durableState == state {
        return (true, nil, false)
      } else {
        queue.currentBatch = CommitBatch(state: state, callbacks: [completion])
        return (false, nil, true)
      }
      return (false, nil, false)
    }
    if isComplete { completion(failure) }
    if startsWorker { worker.run { [self] in writeBatches() } }
  }

  private func writeBatches() {
    while let state = queue.withLock({ $0.currentBatch?.state }) {
      let start = MonotonicClock.nanoseconds
      do {
        try file.save(state)
      } catch {
        return fail(error)
      }
      finish(state, duration: MonotonicClock.nanoseconds - start)
    }
  }

  private func finish(_ state: PersistentState, duration: Int64) {
    let completions = queue.withLock { queue in
      let completions = queue.currentBatch?.callbacks ?? []
      queue.durableState = state
      queue.currentBatch = queue.nextBatch.take()
      queue.statistics.recordSync(duration, batchSize: completions.count)
      return completions
    }
    for completion in completions { completion(nil) }
  }

  private func fail(_ error: any Error) {
    let completions = queue.withLock { queue in
      queue.failure = error
      return (queue.currentBatch.take()?.callbacks ?? [])
        + (queue.nextBatch.take()?.callbacks ?? [])
    }
    for completion in completions { completion(error) }
  }
}
