internal import Commands
internal import Contracts
internal import Curriculum
internal import Foundation
internal import Lab
internal import Platform
internal import Raft
internal import RaftLab

/// Clients at work on servers that are killed, paused, cut off and restarted; and then, whether the
/// answers that the clients got can be true.
struct Soak: Sendable {
  let fleet: Fleet
  let rounds: [SoakRound]
  let clients: SoakClients
  let screen: Screen
  let story = SoakStory()

  private static let patience = Duration.seconds(30)

  /// Plays all rounds, and reads everything once more.
  ///
  /// - Throws: `Finding` where the servers do not come back, or do not agree.
  func run() async throws {
    try await expectLeader()
    // Counting needs servers that know their clients.
    let hasSessions = Curriculum.withSessions.contains(fleet.plan.chapter)
    let counter = hasSessions ? SoakCounter(ports: fleet.allClientPorts) : nil
    clients.start()
    counter?.start()
    let progress = Progress("running …", on: screen)
    do {
      for number in rounds.indices {
        try await play(number)
        try fleet.checkThatAllRun()
      }
    } catch {
      progress.end()
      try? await clients.finish()
      throw error
    }
    progress.end()
    try await clients.finish()
    try await expectLeader()
    if let counter { screen.tell(try await counter.judge(fleet), indent: 0) }
    if fleet.plan.spares > 0 {
      let (added, removed) = (
        fleet.servers.count - fleet.plan.servers, fleet.servers.count(where: fleet.isRemoved)
      )
      screen.tell(
        "During the faults, \(added) servers joined and \(removed) were removed.", indent: 0)
    }
    let reading = Progress("reading every key once more …", on: screen)
    defer { reading.end() }
    if let (key, reason) = clients.readAll() {
      throw fleet.breach(
        "All servers run again, and \"\(key)\" can't be read. \(reason)",
        "A majority of servers that run and reach each other is enough to go on.", "§5.3")
    }
    try fleet.checkThatAllRun()
  }

  private func play(_ number: Int) async throws {
    let round = rounds[number]
    try await Task.sleep(for: round.calm)
    let change = try await startChange(inRound: number)
    defer { change?.cancel() }
    let time = MonotonicClock.nanoseconds
    let what = try await harm(round.faults)
    story.note(what, at: time)
    // Without a terminal there is no line that changes: every tenth round is worth a line.
    screen.progress(
      "\(story.seconds) s, round \(number + 1) of \(rounds.count), \(clients.count) "
        + "operations: \(what)", isNews: number % 10 == 9)
    try await Task.sleep(for: round.length)
    try fleet.heal()
    for server in fleet.servers {
      switch fleet.condition(of: server) {
      case .killed where !fleet.isRemoved(server): try await fleet.restart(server)
      case .paused: try fleet.resume(server)
      case .starting, .running, .killed, .ended: break
      }
    }
    story.note("all run again, and reach each other", at: MonotonicClock.nanoseconds)
    if let change { story.note(try await finish(change), at: MonotonicClock.nanoseconds) }
  }

  /// Does the faults to the servers, and says what was done.
  private func harm(_ faults: [SoakRound.Fault]) async throws -> String {
    var healthy = fleet.running
    let leader = fleet.leader?.server
    var cut: [Int] = []
    var done: [String] = []
    func note(_ server: Int, _ what: String) {
      done.append("S\(server)\(server == leader ? ", the leader," : "") \(what)")
    }
    func take(_ target: SoakRound.Target) -> Int? {
      guard !healthy.isEmpty else { return nil }
      return switch target {
      case .leader: healthy.remove(at: healthy.firstIndex { $0 == leader } ?? 0)
      case .other(let number): healthy.remove(at: number % healthy.count)
      }
    }
    for fault in faults {
      switch fault {
      case .killAll:
        try await fleet.kill(healthy)
        done.append("all servers are killed at once")
      case .kill(let target):
        guard let server = take(target) else { continue }
        try await fleet.kill(server)
        note(server, "is killed")
      case .pause(let target):
        guard let server = take(target) else { continue }
        try fleet.pause(server)
        note(server, "is paused")
      case .cut(let target):
        guard let server = take(target) else { continue }
        cut.append(server)
        try fleet.cut([cut])
        note(server, "is cut off")
      case .slow(let target, let milliseconds):
        guard let server = take(target) else { continue }
        try fleet.slow(server, by: milliseconds)
        note(server, "sends \(milliseconds) ms late")
      }
    }
    return done.joined(separator: "; ")
  }

  private func expectLeader() async throws {
    if try await fleet.expectedLeader(within: Self.patience) != nil { return }
    throw fleet.breach(
      "All servers run and reach each other, and after \(Messages.describe(Self.patience)) none "
        + "leads.", "Servers that hear from no leader elect one.", "§5.2")
  }

  // MARK: - Judging

  /// Whether the clients could have been talking to one store, and what was acknowledged is in
  /// the log of the leader.
  func judge() throws {
    let history = clients.history
    let judging = Progress("judging \(history.operations.count) answers …", on: screen)
    defer { judging.end() }
    switch Linearizability.verdict(on: history) {
    case .linearizable: break
    case .violated(let violation):
      story.add(violation.operations)
      throw fleet.breach(
        "At the key \"\(violation.key)\": \(violation.sentence)",
        "Each operation takes effect at one moment between its call and its answer, as if there "
          + "were a single server.", "§8", violation.facts)
    case .undecided(let key):
      throw Trouble(
        "It is not decided whether the answers at the key \"\(key)\" can be true: there are too "
          + "many possible orders to look at all. Nothing was found against them. Run it again "
          + "with another seed.")
    }
    try checkLog(history)
  }

  private func checkLog(_ history: ClientHistory) throws {
    let leader = fleet.leader
    // What is in a snapshot has been read key by key.
    guard leader?.snapshot == nil else { return }
    guard let leader, let log = NodeStatus.wholeLog(port: fleet.clientPorts[leader.server - 1])
    else { throw Trouble("The leader's log cannot be read to the end.") }
    let commands = Set(log.map(\.command))
    let lost = history.operations.first {
      guard case .put = $0.operation, $0.ending == .ok(.done) else { return false }
      return !commands.contains($0.operation.command.text)
    }
    guard let lost else { return }
    story.add([lost])
    throw fleet.breach(
      "A client was told that \"\(lost.operation.command.text)\" is done, and the leader's log "
        + "does not have it.",
      "What was committed is in the log of every later leader.", "§5.4")
  }
}

extension Tools {
  static func soak(
    _ arguments: Arguments, _ surroundings: Surroundings
  ) async throws -> Int32 {
    var plan = try Fleet.Plan(
      for: "soak", arguments, chapters: Curriculum.withStores, leastServers: 3, in: surroundings)
    plan.losesPower = Curriculum.withDisks.contains(plan.chapter)
    let seconds = try arguments.number("--seconds", in: 1...3600) ?? 30
    let seed = try arguments.seed() ?? UInt64.random(in: 1...9_999)
    let screen = surroundings.screen
    let record = try FleetRecord(arguments, in: surroundings)
    let fleet = try await Fleet(plan, in: surroundings)
    let rounds = SoakRound.drawn(seed: seed, servers: plan.servers, time: .seconds(seconds))
    let clients = SoakClients(ports: fleet.allClientPorts, seed: seed)
    let soak = Soak(fleet: fleet, rounds: rounds, clients: clients, screen: screen)
    screen.tell(
      "Seed \(seed): \(SoakClients.count) clients, \(plan.servers) servers, "
        + "\(rounds.count) rounds of trouble.", indent: 0)
    do {
      try await record.run(fleet, seed: seed) {
        let run = await Result(catching: soak.run)
        if let file = arguments.values["--history"] {
          try Data(clients.history.file.utf8).write(toPath: file)
        }
        try run.get()
        try soak.judge()
      }
      let (ok, failed, unknown) = clients.history.counts
      screen.tell(
        "\(ok) operations were answered, \(failed) refused, and \(unknown) have an unknown "
          + "outcome.", indent: 0)
      screen.say("The answers are linearizable, and no acknowledged write is lost.")
      return 0
    } catch  where !(error is CancellationError) {
      if !soak.story.lines.isEmpty { screen.say(["What happened:"] + soak.story.lines) }
      screen.say(fleet.ending(error, style: screen.style))
      return 1
    }
  }
}
