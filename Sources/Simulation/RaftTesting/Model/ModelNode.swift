public import Contracts
public import Raft

/// A correct server that can run in a simulated cluster.
///
/// Chapter 7 runs its clients against it, and tests use it to exercise hosts and simulators.
public typealias ModelNode = VariantNode<StandardModel>

/// Connects a `ModelServer` and a variant to a host's network, timers and clients.
public actor VariantNode<Variant: ModelVariant>: ElectionsContract, ReplicationContract {
  private var variant = Variant()
  private var model: ModelServer
  private let setup: ServerSetup
  private let commitContinuation: AsyncStream<CommittedEntry>.Continuation
  public nonisolated let commits: AsyncStream<CommittedEntry>
  public private(set) var store = Variant.Store()
  private var clients: [LogIndex: CheckedContinuation<Outcome, Never>] = [:]

  public init(_ setup: ServerSetup) {
    self.setup = setup
    model = variant.start(setup)
    (commits, commitContinuation) = AsyncStream.makeStream()
    if let snapshot = setup.persistedState.snapshot { store = Self.restoredStore(from: snapshot) }
  }

  /// Restores the state machine. Assumes that the same `Store` type created the snapshot.
  private static func restoredStore(from snapshot: Snapshot) -> Variant.Store {
    let machine = Variant.Store.self as? any SnapshottableStateMachine.Type
    return (try? machine?.init(serialized: snapshot.data)) as? Variant.Store ?? Variant.Store()
  }

  public var report: ServerReport { model.report }

  /// Calls a handler on the model, and then updates timers, publishes commits and answers clients.
  private func runHandler<Result>(_ handler: (inout Variant, inout ModelServer) -> Result) -> Result
  {
    let before = model.report
    model.clearTimerEffects()
    let result = handler(&variant, &model)
    variant.afterHandler(on: &model, stateBefore: before)
    update(setup.electionTimer, model.electionTimer)
    update(setup.heartbeatTimer, model.heartbeatTimer)
    // Answer clients before applying entries: a new leader might have overwritten their commands.
    if before.role == .leader, report.role != .leader {
      let waiting = clients.sorted { $0.key < $1.key }
      clients = [:]
      for (_, client) in waiting { client.resume(returning: .unknown) }
    }
    apply(since: before)
    return result
  }

  private func update(_ timer: any RestartableTimer, _ effect: RecordedTimer.Effect?) {
    switch effect {
    case .restarted: timer.restart()
    case .stopped: timer.stop()
    case .fired: timer.fire()
    case nil: break
    }
  }

  private func apply(since before: ServerReport) {
    if let snapshot = model.report.persistent.snapshot,
      snapshot.lastIncludedIndex > before.lastApplied
    {
      store = Self.restoredStore(from: snapshot)
    }
    let applied = model.commits(after: before.lastApplied, upTo: report.lastApplied)
    for commit in variant.publish(applied, on: model, stateBefore: before) {
      commitContinuation.yield(commit)
      let result = store.apply(commit.command)
      clients.removeValue(forKey: commit.index)?.resume(returning: .applied(result))
    }
    if !applied.isEmpty, variant.shouldTakeSnapshot(model),
      let store = store as? any SnapshottableStateMachine
    {
      model.takeSnapshot(contents: store.serialize())
    }
  }

  // MARK: Handlers

  public func observe(_ term: Term) { runHandler { $0.observe(term, on: &$1) } }
  public func receive(_ request: RequestVote) -> RequestVote.Reply {
    runHandler { $0.receive(request, on: &$1) }
  }
  /// Omits the optional conflict hint.
  public func receive(_ request: AppendEntries) -> AppendEntries.Reply {
    let reply = runHandler { $0.receive(request, on: &$1) }
    return AppendEntries.Reply(term: reply.term, success: reply.success)
  }
  public func becomeCandidate() -> RequestVote { runHandler { $0.becomeCandidate(on: &$1) } }
  public func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote) {
    runHandler { $0.receive(reply, from: peer, to: request, on: &$1) }
  }
  public func receive(_ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries)
  {
    runHandler { $0.receive(reply, from: peer, to: request, on: &$1) }
  }
  public func deliver(_ request: AnyMessage) -> AnyMessage? {
    guard let request = request.base as? InstallSnapshot else { return dispatchCoreRPC(request) }
    return AnyMessage(runHandler { $0.receive(request, on: &$1) })
  }
  public func deliver(_ reply: AnyMessage, from peer: ServerID, to request: AnyMessage) {
    guard let result = reply.base as? InstallSnapshot.Reply,
      let snapshot = request.base as? InstallSnapshot
    else { return dispatchCoreRPC(reply, from: peer, to: request) }
    runHandler { $1.receive(result, from: peer, to: snapshot) }
  }
  public func isUpToDate(_ request: RequestVote) -> Bool { model.isUpToDate(request) }
  public func propose(_ command: Command) -> ProposalResult {
    runHandler { $0.propose(command, on: &$1) }
  }
  public func makeAppendEntries(for peer: ServerID) -> AppendEntries {
    variant.entries(for: peer, on: model)
  }
  public func advanceCommitIndex() { runHandler { $1.advanceCommitIndex() } }

  // MARK: Outgoing RPCs

  public func electionTimeoutElapsed() async {
    // A server that's waiting to join doesn't have a configuration yet.
    guard report.role != .leader, model.isMember || !report.log.isEmpty else { return }
    let request = becomeCandidate()
    await withDiscardingTaskGroup { group in
      for peer in model.peers {
        group.addTask {
          guard let reply = try? await self.setup.network.send(request, to: peer) else { return }
          await self.receive(reply, from: peer, to: request)
        }
      }
    }
  }

  public func heartbeatIntervalElapsed() async {
    guard variant.sendsHeartbeats(model) else { return }
    setup.heartbeatTimer.restart()
    await withDiscardingTaskGroup { group in
      for peer in model.peers {
        if let request = model.snapshot(for: peer) {
          group.addTask {
            guard let reply = try? await self.setup.network.send(request, to: peer) else { return }
            await self.runHandler { $1.receive(reply, from: peer, to: request) }
          }
          continue
        }
        let request = makeAppendEntries(for: peer)
        group.addTask {
          guard let reply = try? await self.setup.network.send(request, to: peer) else { return }
          await self.receive(reply, from: peer, to: request)
        }
      }
    }
  }

  public func submit(_ command: Command) async -> Outcome {
    guard report.role == .leader else { return .refused(leader: report.leader) }
    return await withCheckedContinuation { client in
      clients[report.log.lastIndex.next] = client
      _ = propose(command)
    }
  }
}
