internal import Contracts
internal import Lab
internal import Raft
internal import Simulator

/// Reads the commits of one life of a server, as the service does for which the cluster exists.
///
/// It runs at its own pace, in a task of its own, which ends with that life. So a consumer that
/// stands still shows whether a rule or a reply waits for it.
final class Consumer: @unchecked Sendable {
  /// The index of the last commit that it has read.
  private var last: LogIndex = 0
  /// Snapshots that have taken the place of commits: the last index of each.
  private var restored: Set<LogIndex> = []
  private var task: Task<Void, Never>?
  private var gate: UnsafeContinuation<Void, Never>?
  private var isOver = false

  /// How far its server has told it what is committed, by commits or by a snapshot.
  var reached: LogIndex { max(last, restored.max() ?? 0) }

  /// The server has come from one situation to the next, and maybe a part of the way by a snapshot.
  func note(_ snapshot: Snapshot?, since applied: LogIndex) {
    guard let index = snapshot?.lastIncludedIndex, index > applied else { return }
    restored.insert(index)
  }

  func start(_ commits: AsyncStream<Commit>, of life: Incarnation) {
    task = life.cluster.spawn { [self] in
      for await commit in commits {
        while standsStill(life) { await waitForTheGate() }
        // A conversation may have committed it, and the host has not looked at the server since.
        if !isOver, life.cluster.lacks(commit) { await life.host?.lookNow() }
        guard !isOver else { return }
        take(commit, of: life)
        let pause = life.cluster.options.consumerPause
        guard pause > .zero else { continue }
        life.cluster.after(pause.nanoseconds) { [self] in goOn() }
        await waitForTheGate()
      }
    }
  }

  func end() {
    isOver = true
    task?.cancel()
    task = nil
    goOn()
  }

  /// Lets it go on if it stands still.
  func goOn() {
    gate?.resume()
    gate = nil
  }

  private func standsStill(_ life: Incarnation) -> Bool {
    !isOver && (life.machine.isConsumerBlocked || life.machine.isPaused)
  }

  private func waitForTheGate() async {
    await withUnsafeContinuation { gate = $0 }
  }

  private func take(_ commit: Commit, of life: Incarnation) {
    let isRestored = commit.index > last && restored.contains(commit.index.previous)
    let before = isRestored ? commit.index.previous : last
    last = commit.index
    life.cluster.noteCommit(commit, of: life, after: before)
  }
}

extension Host {
  func readCommits() {
    guard let commands else { return }
    life.consumer.start(commands.commits(server), of: life)
  }
}

extension Cluster {
  /// Whether the invariants have not seen yet that this is committed.
  fileprivate func lacks(_ commit: Commit) -> Bool {
    options.checksInvariants && commit.index > invariants.commits.index
  }

  fileprivate func noteCommit(
    _ commit: Commit, of life: Incarnation, after last: LogIndex
  ) {
    record(.applied(life.id, commit.command, at: commit.index))
    judge { $0.applied(commit, by: life.id, after: last) }
    wakeWaiters()
  }
}
