package import Contracts
package import Raft
package import RaftTesting

/// The handlers that a puzzle's moves call, on either a model or a learner's server.
package protocol PuzzleServer: Sendable {
  var report: ServerReport { get async }

  mutating func observe(_ term: Term) async
  mutating func becomeCandidate() async -> RequestVote
  mutating func receive(_ request: RequestVote) async -> RequestVote.Reply
  mutating func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote)
    async
  mutating func propose(_ command: Command) async
  func makeAppendEntries(for peer: ServerID) async -> AppendEntries
  mutating func receive(_ request: AppendEntries) async -> AppendEntries.Reply
  mutating func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries) async
}

/// A variant of the model. Unlike `VariantNode`, it's a value, so a search can copy it.
package struct ModelPuzzleServer<Variant: ModelVariant>: PuzzleServer {
  private var variant = Variant()
  private var model: ModelServer

  package init(_ id: ServerID, peers: [ServerID]) { model = ModelServer(id, peers: peers) }

  package var report: ServerReport { model.report }

  private mutating func run<Output>(_ handler: (inout Variant, inout ModelServer) -> Output)
    -> Output
  {
    let before: ServerReport = model.report
    let output: Output = handler(&variant, &model)
    variant.afterHandler(on: &model, stateBefore: before)
    return output
  }

  package mutating func observe(_ term: Term) { run { $0.observe(term, on: &$1) } }

  package mutating func becomeCandidate() -> RequestVote { run { $0.becomeCandidate(on: &$1) } }

  package mutating func receive(_ request: RequestVote) -> RequestVote.Reply {
    run { $0.receive(request, on: &$1) }
  }

  package mutating func receive(
    _ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote
  ) {
    run { $0.receive(reply, from: peer, to: request, on: &$1) }
  }

  package mutating func propose(_ command: Command) { _ = run { $0.propose(command, on: &$1) } }

  package func makeAppendEntries(for peer: ServerID) -> AppendEntries {
    variant.entries(for: peer, on: model)
  }

  package mutating func receive(_ request: AppendEntries) -> AppendEntries.Reply {
    run { $0.receive(request, on: &$1) }
  }

  package mutating func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    run { $0.receive(reply, from: peer, to: request, on: &$1) }
  }
}

/// A learner's server. Its timers never fire, and whatever it sends by itself is lost.
package struct HostedPuzzleServer<State: ReplicationContract>: PuzzleServer {
  private let harness: ServerHarness<State>

  package init(_ harness: ServerHarness<State>) { self.harness = harness }

  package var report: ServerReport {
    get async { await harness.server.report }
  }

  private func run<Output: Sendable>(
    _ name: String, _ handler: @Sendable (isolated State) -> Output
  ) async -> Output {
    let output: Output = await harness.invoke(handler: name, handler)
    // Some designs finish a handler's work in a task.
    await harness.wait(for: .milliseconds(1))
    return output
  }

  package func observe(_ term: Term) async { await run("observe") { $0.observe(term) } }

  package func becomeCandidate() async -> RequestVote {
    await run("becomeCandidate") { $0.becomeCandidate() }
  }

  package func receive(_ request: RequestVote) async -> RequestVote.Reply {
    await run("receive") { $0.receive(request) }
  }

  package func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote)
    async
  {
    await run("receive") { $0.receive(reply, from: peer, to: request) }
  }

  package func propose(_ command: Command) async {
    _ = await run("propose") { $0.propose(command) }
  }

  package func makeAppendEntries(for peer: ServerID) async -> AppendEntries {
    await run("makeAppendEntries") { $0.makeAppendEntries(for: peer) }
  }

  package func receive(_ request: AppendEntries) async -> AppendEntries.Reply {
    await run("receive") { $0.receive(request) }
  }

  package func receive(_ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries)
    async
  {
    await run("receive") { $0.receive(reply, from: peer, to: request) }
  }
}
