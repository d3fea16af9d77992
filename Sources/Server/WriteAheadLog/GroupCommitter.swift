internal import Platform
internal import Raft
internal import Synchronization

/// Calls that wait for one save. Its state supersedes the earlier ones that they have brought.
struct CommitBatch<Call: Sendable> {
  var state: PersistentState
  var callbacks: [Call] = []

  mutating func add(_ call: Call, for state: PersistentState) {
    self.state = state
    callbacks.append(call)
  }
}

/// Saves a server's state before its messages leave: many saves, one fsync.
///
/// Saves that come while the disk is busy wait, and the next fsync serves all of them. So a disk
/// that takes long makes batches larger, and not the queue longer.
final class GroupCommitter: @unchecked Sendable {
  /// What becomes of a save: nil once the disk has it, or why it never will.
  typealias Completion = @Sendable ((any Error)?) -> Void

  private struct Queue {
    var saved: PersistentState
    /// What the worker is writing.
    var current: CommitBatch<Completion>?
    /// What it will write after that.
    var next: CommitBatch<Completion>?
    var failure: (any Error)?
    var statistics = DiskStatistics()
  }

  private let worker = BlockingWorker("raft log")
  /// Only the worker touches it.
  private let file: WriteAheadLog
  private let queue: Mutex<Queue>

  init(_ file: sending WriteAheadLog) {
    queue = Mutex(Queue(saved: file.state))
    self.file = file
  }

  var statistics: DiskStatistics { queue.withLock { $0.statistics } }

  /// Saves `state`, and calls `completion` once it is on the disk: at once if it is there already.
  ///
  /// States must come in the order in which the server had them, so call it in the visit in which
  /// the state was read. An older state is never written over a newer one. A call that waits for
  /// the older state completes with the newer one, which supersedes what the older one promised.
  func save(_ state: PersistentState, then completion: @escaping Completion) {
    let (isAnswered, failure, starts) = queue.withLock { queue -> (Bool, (any Error)?, Bool) in
      if let failure = queue.failure { return (true, failure, false) }
      if queue.next != nil {
        queue.next?.add(completion, for: state)
      } else if let present = queue.current {
        if present.state == state {
          queue.current?.callbacks.append(completion)
        } else {
          queue.next = CommitBatch(state: state, callbacks: [completion])
        }
      } else if queue.saved == state {
        return (true, nil, false)
      } else {
        queue.current = CommitBatch(state: state, callbacks: [completion])
        return (false, nil, true)
      }
      return (false, nil, false)
    }
    if isAnswered { completion(failure) }
    if starts { worker.run { [self] in writeBatches() } }
  }

  /// Writes batches as long as there are any.
  private func writeBatches() {
    while let state = queue.withLock({ $0.current?.state }) {
      let start = MonotonicClock.nanoseconds
      let result = Result { try file.save(state) }
      let time = MonotonicClock.nanoseconds - start
      switch result {
      case .success: finish(state, after: time)
      case .failure(let error): return fail(error)
      }
    }
  }

  private func finish(_ state: PersistentState, after time: Int64) {
    let completions = queue.withLock { queue in
      let completions = queue.current?.callbacks ?? []
      queue.saved = state
      queue.current = queue.next
      queue.next = nil
      queue.statistics.add(time, serving: completions.count)
      return completions
    }
    for completion in completions { completion(nil) }
  }

  /// Fails every save that waits, and every later one.
  private func fail(_ error: any Error) {
    let completions = queue.withLock { queue in
      let completions = (queue.current?.callbacks ?? []) + (queue.next?.callbacks ?? [])
      queue.current = nil
      queue.next = nil
      queue.failure = error
      return completions
    }
    for completion in completions { completion(error) }
  }
}
