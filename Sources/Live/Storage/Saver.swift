internal import Platform
internal import Raft
internal import Synchronization

/// Saves a server's state before its messages leave: many saves, one fsync.
///
/// Saves that come while the disk is busy wait, and the next fsync serves all of them. So a disk
/// that takes long makes batches larger, and not the queue longer.
final class Saver: Sendable {
  /// What becomes of a save: nil once the disk has it, or why it never will.
  typealias Completion = @Sendable ((any Error)?) -> Void

  private struct Batch {
    var state: PersistentState
    var completions: [Completion]
  }

  private struct Queue {
    var saved: PersistentState
    /// What the worker is writing.
    var present: Batch?
    /// What it will write after that.
    var next: Batch?
    var failure: (any Error)?
    var figures = DiskFigures()
  }

  private let worker: Worker
  private let file: Confined
  private let queue: Mutex<Queue>

  /// The file, which only the worker touches.
  private final class Confined: @unchecked Sendable {
    let file: LogFile
    init(_ file: LogFile) { self.file = file }
  }

  init(_ file: sending LogFile) {
    queue = Mutex(Queue(saved: file.state))
    self.file = Confined(file)
    worker = Worker("raft log")
  }

  var figures: DiskFigures { queue.withLock { $0.figures } }

  /// Saves `state`, and calls `completion` once it is on the disk: at once if it is there already.
  ///
  /// States must come in the order in which the server had them, so call it in the visit in which
  /// the state was read. An older state is never written over a newer one. A call that waits for
  /// the older state completes with the newer one, which supersedes what the older one promised.
  func save(_ state: PersistentState, then completion: @escaping Completion) {
    let (isAnswered, failure, starts) = queue.withLock { queue -> (Bool, (any Error)?, Bool) in
      if let failure = queue.failure { return (true, failure, false) }
      if queue.next != nil {
        queue.next?.state = state
        queue.next?.completions.append(completion)
      } else if let present = queue.present {
        if present.state == state {
          queue.present?.completions.append(completion)
        } else {
          queue.next = Batch(state: state, completions: [completion])
        }
      } else if queue.saved == state {
        return (true, nil, false)
      } else {
        queue.present = Batch(state: state, completions: [completion])
        return (false, nil, true)
      }
      return (false, nil, false)
    }
    if isAnswered { completion(failure) }
    if starts { worker.run { [self] in work() } }
  }

  /// Saves `state`, and returns once it is on the disk.
  func save(_ state: PersistentState) async throws {
    try await withCheckedThrowingContinuation { (waiting: CheckedContinuation<Void, any Error>) in
      save(state) { error in
        if let error { waiting.resume(throwing: error) } else { waiting.resume() }
      }
    }
  }

  /// Writes batches as long as there are any.
  private func work() {
    while let state = queue.withLock({ $0.present?.state }) {
      let start = MonotonicClock.nanoseconds
      let result = Result { try file.file.save(state) }
      let time = MonotonicClock.nanoseconds - start
      switch result {
      case .success: finish(state, after: time)
      case .failure(let error): return fail(error)
      }
    }
  }

  private func finish(_ state: PersistentState, after time: Int64) {
    let completions = queue.withLock { queue in
      let completions = queue.present?.completions ?? []
      queue.saved = state
      queue.present = queue.next
      queue.next = nil
      queue.figures.add(time, serving: completions.count)
      return completions
    }
    for completion in completions { completion(nil) }
  }

  /// Fails every save that waits, and every later one.
  private func fail(_ error: any Error) {
    let completions = queue.withLock { queue in
      let completions = (queue.present?.completions ?? []) + (queue.next?.completions ?? [])
      queue.present = nil
      queue.next = nil
      queue.failure = error
      return completions
    }
    for completion in completions { completion(error) }
  }
}
