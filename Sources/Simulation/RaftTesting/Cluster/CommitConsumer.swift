internal import Contracts
internal import Raft
internal import Simulator
internal import Tracing

/// Reads one incarnation's commit stream, as an application would.
///
/// The consumer runs in its own task and at its own pace. Blocking it reveals whether any handler
/// or reply depends on the application. Confined to the simulation's thread.
final class CommitConsumer: @unchecked Sendable {
  private var lastConsumed: LogIndex = 0
  /// The last index of each snapshot that replaced unread commits.
  private var snapshotIndices: Set<LogIndex> = []
  private var task: Task<Void, Never>?
  private var continuation: UnsafeContinuation<Void, Never>?
  private var isStopped = false

  /// The highest index received, either as a commit or in a snapshot.
  var lastApplied: LogIndex { max(lastConsumed, snapshotIndices.max() ?? 0) }

  /// Notes a snapshot that's ahead of `applied`, because the commit stream may skip its entries.
  func recordSnapshot(_ snapshot: Snapshot?, lastApplied applied: LogIndex) {
    guard let index = snapshot?.lastIncludedIndex, index > applied else { return }
    snapshotIndices.insert(index)
  }

  func start(_ commits: AsyncStream<CommittedEntry>, incarnation: Incarnation) {
    task = incarnation.spawn { [self] in
      for await commit in commits {
        while isBlocked(incarnation) { await suspend() }
        // The entry might have been committed since the host last observed the server.
        if !isStopped, incarnation.cluster.hasNotObserved(commit) {
          await incarnation.host?.observeNow()
        }
        guard !isStopped else { return }
        process(commit, incarnation: incarnation)
        let delay = incarnation.cluster.options.consumerDelay
        guard delay > .zero else { continue }
        incarnation.cluster.after(delay.nanoseconds) { [self] in resume() }
        await suspend()
      }
    }
  }

  func stop() {
    isStopped = true
    task?.cancel()
    task = nil
    resume()
  }

  func resume() {
    continuation?.resume()
    continuation = nil
  }

  private func isBlocked(_ incarnation: Incarnation) -> Bool {
    !isStopped && (incarnation.machine.isConsumerBlocked || incarnation.machine.isPaused)
  }

  private func suspend() async { await withUnsafeContinuation { continuation = $0 } }

  private func process(_ commit: CommittedEntry, incarnation: Incarnation) {
    let isAfterGap = commit.index > lastConsumed && snapshotIndices.contains(commit.index.previous)
    let previousIndex = isAfterGap ? commit.index.previous : lastConsumed
    lastConsumed = commit.index
    incarnation.cluster.recordCommit(commit, server: incarnation.id, previousIndex: previousIndex)
  }
}

extension SimulatedHost {
  func startConsumer() {
    guard let commands else { return }
    incarnation.consumer.start(commands.commits(server), incarnation: incarnation)
  }
}

extension Cluster {
  /// Returns true if the invariant checker doesn't know yet that this entry is committed.
  fileprivate func hasNotObserved(_ commit: CommittedEntry) -> Bool {
    options.checksInvariants && commit.index > invariants.commits.index
  }

  fileprivate func recordCommit(
    _ commit: CommittedEntry, server id: ServerID, previousIndex last: LogIndex
  ) {
    record(.applied(id, commit.command, at: commit.index))
    checkInvariants { $0.checkApplied(commit, server: id, previousIndex: last) }
    wakeWaiters()
  }
}
