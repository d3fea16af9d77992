internal import Networking
internal import Raft
internal import Synchronization

/// Messages and answers of the server, held until the disk has what the server has promised.
///
/// Everything that gathers in a turn of the loop waits for one save, and what comes while the disk
/// is busy waits for the next: many proposals, one fsync. A server that saves by itself has saved
/// before it speaks, so what it says leaves at once.
final class Outbox: Sendable {
  typealias SendAction = @Sendable () -> Void

  private let pendingBatch = Mutex<CommitBatch<SendAction>?>(nil)
  private let sentCount = Atomic(0)
  private let loop: EventLoop
  private let storage: NodeStorage
  private let tracer: NodeTracer?
  private let onFailure: @Sendable (any Error) -> Void

  /// - Parameter onFailure: called when the disk fails. Nothing is sent from then on.
  init(
    _ loop: EventLoop, _ storage: NodeStorage, _ tracer: NodeTracer?,
    onFailure: @escaping @Sendable (any Error) -> Void
  ) {
    self.loop = loop
    self.storage = storage
    self.tracer = tracer
    self.onFailure = onFailure
  }

  /// How many have left.
  var count: Int { sentCount.load(ordering: .relaxed) }

  /// Lets `departure` happen on the loop's thread once `state` is on the disk.
  ///
  /// Called in the visit in which the state was read, so that states come in the order in which the
  /// server had them; a later one supersedes what the earlier ones promised.
  func send(afterPersisting state: PersistentState, _ departure: @escaping SendAction) {
    if case .files(let folder) = storage {
      return loop.perform { [self] in
        // After a failure nothing leaves, whatever the server makes of the error.
        if !folder.hasFailed { release([departure]) }
      }
    }
    let isFirst = pendingBatch.withLock { gathered in
      if gathered == nil { gathered = CommitBatch(state: state) }
      gathered?.add(departure, for: state)
      return gathered?.callbacks.count == 1
    }
    guard isFirst else { return }
    loop.perform { [self] in loop.atEndOfTurn { self.flush() } }
  }

  private func flush() {
    guard let batch = pendingBatch.withLock({ $0.take() }), case .log(let saver, _) = storage else {
      return
    }
    saver.save(batch.state) { [self] error in
      loop.perform { [self] in
        if let error { return onFailure(error) }
        tracer?.saved(batch.state)
        release(batch.callbacks)
      }
    }
  }

  private func release(_ departures: [SendAction]) {
    sentCount.add(departures.count, ordering: .relaxed)
    for departure in departures { departure() }
  }
}
