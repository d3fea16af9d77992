internal import Contracts
internal import Lab
internal import Raft

/// What the rest of the cluster knows of a host, whatever the type of its server.
protocol AnyHost: AnyObject, Sendable {
  var anyServer: any RaftServer { get }
  /// The server before anything has happened to it.
  var firstSituation: Situation { get }
  /// Calls `begin` once the server knows what it knew: at once, unless it has files of its own.
  func open(then begin: @escaping @Sendable () -> Void)
  /// Delivers a request; `twice` if the network brings it twice in a row.
  func deliver(_ envelope: Envelope, twice: Bool)
  func elapse(_ kind: TimerKind, generation: Int)
  /// Sees what the server's own conversations have changed.
  func look()
  /// The same in a visit of its own, which is over when this returns.
  func lookNow() async
  /// Begins to read the server's commits, if it is one of chapter 4.
  func readCommits()
  /// Calls `propose`; nil if the server is down, stands still, or takes no commands.
  func propose(_ command: Command) async -> Proposal?
  /// Begins the conversation `submit` for the client of this number; false as above.
  func submit(_ command: Command, as number: Int) -> Bool
  /// Saves, then puts the request on the wire; nil if the server's life is over.
  func dispatch(_ request: AnyMessage, to peer: ServerID) async -> Int?
}

/// Runs one life of a server of type `Server`, as the contract says.
///
/// Generic and therefore thin: whatever can be done without the server's type is done elsewhere.
final class Host<Server: RaftServer>: AnyHost, @unchecked Sendable {
  let server: Server
  let life: Incarnation
  let commands: Commands<Server>?
  /// Nil where this host saves for its server.
  let saving: Saving<Server>?
  var firstSituation: Situation

  init(
    _ life: Incarnation, restoring saved: PersistentState, commands: Commands<Server>?,
    saving: Saving<Server>? = nil
  ) {
    self.life = life
    self.commands = commands
    self.saving = saving
    server = Server(
      ServerSetup(
        id: life.id, peers: life.cluster.founders.filter { $0 != life.id },
        network: life, electionTimer: life.electionTimer, heartbeatTimer: life.heartbeatTimer,
        saved: saved, folder: life.folder, lease: life.lease, founders: life.cluster.founders,
        clock: life.clock))
    firstSituation = Situation(ServerReport(persistent: saved))
  }

  var anyServer: any RaftServer { server }

  func deliver(_ envelope: Envelope, twice: Bool) {
    if saving != nil { return converse(envelope, twice: twice) }
    life.cluster.spawn { [self] in
      await server.visit { receive(envelope, twice: twice, at: $0) }
    }
  }

  func elapse(_ kind: TimerKind, generation: Int) {
    life.cluster.spawn { [self] in
      await server.elapse(kind) { isDue(kind, generation, at: $0) }
    }
  }

  func look() {
    life.cluster.spawn { [self] in await lookNow() }
  }

  func lookNow() async {
    await server.visit { server in
      if !life.isOver { _ = see(server, isLook: true) }
    }
  }

  func dispatch(_ request: AnyMessage, to peer: ServerID) async -> Int? {
    await server.visit { server in
      guard !life.isOver, life.machine.mayGoOn() else { return nil }
      let situation = see(server, isLook: true)
      return life.send(request, to: peer, as: situation, answering: nil)
    }
  }
}

extension Incarnation {
  /// A host that does all that a server of this type can: commands, files of its own, snapshots.
  func makeHost<Server: RaftServer>(
    of type: Server.Type, restoring saved: PersistentState
  ) -> any AnyHost {
    func compacting<Own: SnapshotsChapter>(_: Own.Type) -> any AnyHost {
      Host<Own>(self, restoring: saved, commands: Commands(), saving: Saving<Own>())
    }
    func saving<Own: DisksChapter>(_: Own.Type) -> any AnyHost {
      Host<Own>(self, restoring: saved, commands: Commands(), saving: Saving<Own>())
    }
    func replicating<Own: ReplicationChapter>(_: Own.Type) -> any AnyHost {
      Host<Own>(self, restoring: saved, commands: Commands())
    }
    if let type = type as? any SnapshotsChapter.Type { return compacting(type) }
    if let type = type as? any DisksChapter.Type { return saving(type) }
    if let type = type as? any ReplicationChapter.Type { return replicating(type) }
    return Host<Server>(self, restoring: saved, commands: nil)
  }
}

extension Host {
  /// Reads the server's report, and tells the cluster what has changed since the last time.
  func see(_ server: isolated Server, isLook: Bool) -> Situation {
    let before = life.situation ?? firstSituation
    let report = server.report
    guard report != before.report else { return before }
    let situation = Situation(report)
    life.situation = situation
    // A server alone commits what it has just appended, and sends no message that would make it
    // save.
    if life.machine.peers.isEmpty { life.machine.save(situation) }
    life.cluster.noteChange(of: life, from: before, to: situation, isLook: isLook)
    if let saving, report.lastApplied > before.lastApplied { takeSnapshot(by: saving) }
    return situation
  }

  /// Whether an expiry still counts, in the same step as the conversation that it starts.
  private func isDue(_ kind: TimerKind, _ generation: Int, at server: isolated Server) -> Bool {
    guard !life.isOver, life.timer(kind).generation == generation else { return false }
    if life.machine.isPaused {
      life.machine.hold { [life] in life.elapse(kind, generation: generation) }
      return false
    }
    _ = see(server, isLook: true)
    life.cluster.record(.timer(.timerElapsed, kind, of: life.id))
    life.lookSoon()
    return true
  }

  /// Calls the rule for a request, saves, and puts the reply on the wire: one step.
  private func receive(_ envelope: Envelope, twice: Bool, at server: isolated Server) {
    guard !life.isOver else { return life.machine.lose(envelope) }
    if life.machine.isPaused {
      return life.machine.hold { [life] in life.host?.deliver(envelope, twice: twice) }
    }
    life.cluster.record(.delivered(envelope))
    let after = answer(envelope, at: server)
    guard twice, !life.isOver else { return }
    life.cluster.record(.delivered(envelope))
    let again = answer(envelope, at: server)
    life.cluster.judge { $0.deliveredTwice(envelope, after: after, again: again) }
  }

  private func answer(_ envelope: Envelope, at server: isolated Server) -> Situation {
    let before = see(server, isLook: true)
    guard let reply = server.deliver(envelope.message) else {
      converse(envelope, from: before)
      return before
    }
    let after = see(server, isLook: false)
    guard !life.isOver else { return after }
    life.cluster.noteCall(
      .deliver(envelope.message, from: envelope.from, reply: reply), of: life, before: before,
      after: after)
    _ = life.send(reply, to: envelope.from, as: after, answering: envelope)
    return after
  }
}

/// The server's way to its peers.
extension Incarnation: Network {
  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    try Task.checkCancellation()
    guard let request = request as? any RaftRequest else { throw Unreachable(peer) }
    guard let number = await host?.dispatch(AnyMessage(request), to: peer) else {
      _ = try await waitForTheEnd()
      throw CancellationError()
    }
    let reply = try await self.reply(to: number, from: peer)
    guard let reply = reply.base as? R.Reply else { throw Unreachable(peer) }
    return reply
  }
}
