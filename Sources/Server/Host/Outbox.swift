internal import Networking
internal import Raft
internal import Synchronization

/// Holds back a server's messages and responses until the state they depend on is durable.
///
/// Everything produced in one turn of the event loop shares a save, and anything produced while the
/// disk is busy waits for the next one, so many proposals share one fsync. A server that manages
/// its own files has already persisted its state, so its messages go out immediately.
final class Outbox: Sendable {
  typealias SendAction = @Sendable () -> Void

  private let pendingBatch = Mutex<CommitBatch<SendAction>?>(nil)
  private let sentCount = Atomic(0)
  private let loop: EventLoop
  private let storage: NodeStorage
  private let tracer: NodeTracer?
  private let onFailure: @Sendable (any Error) -> Void

  /// - Parameter onFailure: Called if the disk fails. Nothing is sent after that.
  init(
    _ loop: EventLoop, _ storage: NodeStorage, _ tracer: NodeTracer?,
    onFailure: @escaping @Sendable (any Error) -> Void
  ) {
    self.loop = loop
    self.storage = storage
    self.tracer = tracer
    self.onFailure = onFailure
  }

  /// The number of actions released so far.
  var count: Int { sentCount.load(ordering: .relaxed) }

  /// Runs `action` on the event loop's thread once `state` is durable.
  ///
  /// Call this without suspending after reading `state` on the server's actor. States then arrive
  /// in order, so a newer one can safely supersede the older ones.
  func send(afterPersisting state: PersistentState, _ action: @escaping SendAction) {
    if case .files(let folder) = storage {
      return loop.perform { [self] in
        // Send nothing after a disk failure, even if the server ignores the error.
        if !folder.hasFailed { release([action]) }
      }
    }
    let isFirst = pendingBatch.withLock { batch in
      if batch == nil { batch = CommitBatch(state: state) }
      batch?.add(action, for: state)
      return batch?.callbacks.count == 1
    }
    guard isFirst else { return }
    loop.perform { [self] in loop.atEndOfTurn { self.flush() } }
  }

  private func flush() {
    guard let batch = pendingBatch.withLock({ $0.take() }), case .log(let committer, _) = storage
    else { return }
    committer.save(batch.state) { [self] error in
      loop.perform { [self] in
        if let error { return onFailure(error) }
        tracer?.saved(batch.state)
        release(batch.callbacks)
      }
    }
  }

  private func release(_ actions: [SendAction]) {
    sentCount.add(actions.count, ordering: .relaxed)
    for action in actions { action() }
  }
}
