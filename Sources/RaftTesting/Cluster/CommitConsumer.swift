internal import Contracts
internal import Raft
internal import Simulator
internal import Tracing

/// Reads the commits of one life of a server, as the service does for which the cluster exists.
///
/// It runs at its own pace, in a task of its own, which ends with that life. So a consumer that
/// stands still shows whether a rule or a reply waits for it.
final class CommitConsumer: @unchecked Sendable {
  /// The index of the last commit that it has read.
  private var lastConsumed: LogIndex = 0
  /// Snapshots that have taken the place of commits: the last index of each.
  private var snapshotIndices: Set<LogIndex> = []
  private var task: Task<Void, Never>?
  private var continuation: UnsafeContinuation<Void, Never>?
  private var isStopped = false

  /// How far its server has told it what is committed, by commits or by a snapshot.
  var lastApplied: LogIndex { max(lastConsumed, snapshotIndices.max() ?? 0) }

  /// The server has come from one situation to the next, and maybe a part of the way by a snapshot.
  func recordSnapshot(_ snapshot: Snapshot?, since applied: LogIndex) {
    guard let index = snapshot?.lastIncludedIndex, index > applied else { return }
    snapshotIndices.insert(index)
  }

  func start(_ commits: AsyncStream<Commit>, of life: Incarnation) {
    task = life.cluster.spawn { [self] in
      for await commit in commits {
        while isBlocked(life) { await suspend() }
        // A conversation may have committed it, and the host has not looked at the server since.
        if !isStopped, life.cluster.hasNotObserved(commit) { await life.host?.observeNow() }
        guard !isStopped else { return }
        process(commit, of: life)
        let pause = life.cluster.options.consumerDelay
        guard pause > .zero else { continue }
        life.cluster.after(pause.nanoseconds) { [self] in resume() }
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

  /// Lets it go on if it stands still.
  func resume() {
    continuation?.resume()
    continuation = nil
  }

  private func isBlocked(_ life: Incarnation) -> Bool {
    !isStopped && (life.machine.isConsumerBlocked || life.machine.isPaused)
  }

  private func suspend() async {
    await withUnsafeContinuation { continuation = $0 }
  }

  private func process(_ commit: Commit, of life: Incarnation) {
    let isRestored = commit.index > lastConsumed && snapshotIndices.contains(commit.index.previous)
    let before = isRestored ? commit.index.previous : lastConsumed
    lastConsumed = commit.index
    life.cluster.recordCommit(commit, of: life, after: before)
  }
}

extension SimulatedHost {
  func startConsumer() {
    guard let commands else { return }
    incarnation.consumer.start(commands.commits(server), of: incarnation)
  }
}

extension Cluster {
  /// Whether the invariants have not seen yet that this is committed.
  fileprivate func hasNotObserved(_ commit: Commit) -> Bool {
    options.checksInvariants && commit.index > invariants.commits.index
  }

  fileprivate func recordCommit(
    _ commit: Commit, of life: Incarnation, after last: LogIndex
  ) {
    record(.applied(life.id, commit.command, at: commit.index))
    checkInvariants { $0.checkApplied(commit, by: life.id, after: last) }
    wakeWaiters()
  }
}
