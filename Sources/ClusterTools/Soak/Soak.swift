internal import CLI
internal import Contracts
internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform
internal import Raft
internal import RaftTesting

/// Clients at work on servers that are killed, paused, cut off and restarted; and then, whether the
/// answers that the clients got can be true.
struct Soak: Sendable {
  let cluster: LocalCluster
  let rounds: [SoakRound]
  let clients: SoakClients
  let console: Console
  let history = SoakHistory()

  private static let timeout = Duration.seconds(30)

  /// Plays all rounds, and reads everything once more.
  ///
  /// - Throws: `RuleViolation` where the servers do not come back, or do not agree.
  func run() async throws {
    try await expectLeader()
    // Counting needs servers that know their clients.
    let hasSessions = Curriculum.withSessions.contains(cluster.plan.chapter)
    let counter = hasSessions ? SoakCounter(ports: cluster.allClientPorts) : nil
    clients.start()
    counter?.start()
    let progress = ProgressIndicator("running …", on: console)
    do {
      for number in rounds.indices {
        try await runRound(number)
        try cluster.checkForUnexpectedExit()
      }
    } catch {
      progress.end()
      try? await clients.finish()
      throw error
    }
    progress.end()
    try await clients.finish()
    try await expectLeader()
    if let counter { console.writeWrapped(try await counter.verify(cluster), indent: 0) }
    if cluster.plan.spares > 0 {
      let (added, removed) = (
        cluster.servers.count - cluster.plan.servers,
        cluster.servers.count(where: cluster.isRemoved)
      )
      console.writeWrapped(
        "During the faults, \(added) servers joined and \(removed) were removed.", indent: 0)
    }
    let reading = ProgressIndicator("reading every key once more …", on: console)
    defer { reading.end() }
    if let (key, reason) = clients.readAll() {
      throw cluster.violation(
        "All servers run again, and \"\(key)\" can't be read. \(reason)",
        "A majority of servers that run and reach each other is enough to go on.", "§5.3")
    }
    try cluster.checkForUnexpectedExit()
  }

  private func runRound(_ number: Int) async throws {
    let round = rounds[number]
    try await Task.sleep(for: round.quietTime)
    let change = try await startChange(inRound: number)
    defer { change?.cancel() }
    let time = MonotonicClock.nanoseconds
    let what = try await inject(round.faults)
    history.record(what, at: time)
    // Without a terminal there is no line that changes: every tenth round is worth a line.
    console.showProgress(
      "\(history.elapsedSeconds) s, round \(number + 1) of \(rounds.count), \(clients.count) "
        + "operations: \(what)", isMilestone: number % 10 == 9)
    try await Task.sleep(for: round.faultTime)
    try cluster.heal()
    for server in cluster.servers {
      switch cluster.state(of: server) {
      case .killed where !cluster.isRemoved(server): try await cluster.restart(server)
      case .paused: try cluster.resume(server)
      case .starting, .running, .killed, .exited: break
      }
    }
    history.record("all run again, and reach each other", at: MonotonicClock.nanoseconds)
    if let change { history.record(try await finish(change), at: MonotonicClock.nanoseconds) }
  }

  /// Does the faults to the servers, and says what was done.
  private func inject(_ faults: [SoakRound.Fault]) async throws -> String {
    var healthy = cluster.running
    let leader = cluster.leader?.server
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
        try await cluster.kill(healthy)
        done.append("all servers are killed at once")
      case .kill(let target):
        guard let server = take(target) else { continue }
        try await cluster.kill(server)
        note(server, "is killed")
      case .pause(let target):
        guard let server = take(target) else { continue }
        try cluster.pause(server)
        note(server, "is paused")
      case .isolate(let target):
        guard let server = take(target) else { continue }
        cut.append(server)
        try cluster.partition([cut])
        note(server, "is cut off")
      case .slow(let target, let milliseconds):
        guard let server = take(target) else { continue }
        try cluster.slow(server, by: milliseconds)
        note(server, "sends \(milliseconds) ms late")
      }
    }
    return done.joined(separator: "; ")
  }

  private func expectLeader() async throws {
    if try await cluster.expectLeader(timeout: Self.timeout) != nil { return }
    throw cluster.violation(
      "All servers run and reach each other, and after \(ResultFormatter.describe(Self.timeout)) none "
        + "leads.", "Servers that hear from no leader elect one.", "§5.2")
  }

  // MARK: - Judging

  /// Whether the clients could have been talking to one store, and what was acknowledged is in
  /// the log of the leader.
  func checkHistory() throws {
    let history = clients.history
    let judging = ProgressIndicator("judging \(history.operations.count) answers …", on: console)
    defer { judging.end() }
    switch LinearizabilityChecker.result(for: history) {
    case .linearizable: break
    case .violated(let violation):
      self.history.add(violation.operations)
      throw cluster.violation(
        "At the key \"\(violation.key)\": \(violation.summary)",
        "Each operation takes effect at one moment between its call and its answer, as if there "
          + "were a single server.", "§8", violation.facts)
    case .undecided(let key):
      throw WorkbookError(
        "It is not decided whether the answers at the key \"\(key)\" can be true: there are too "
          + "many possible orders to look at all. Nothing was found against them. Run it again "
          + "with another seed.")
    }
    try checkLog(history)
  }

  private func checkLog(_ history: ClientHistory) throws {
    let leader = cluster.leader
    // What is in a snapshot has been read key by key.
    guard leader?.snapshot == nil else { return }
    guard let leader, let log = NodeStatus.fetchLog(port: cluster.clientPorts[leader.server - 1])
    else { throw WorkbookError("The leader's log cannot be read to the end.") }
    let commands = Set(log.map(\.command))
    let lost = history.operations.first {
      guard case .put = $0.operation, $0.ending == .ok(.done) else { return false }
      return !commands.contains($0.operation.command.text)
    }
    guard let lost else { return }
    self.history.add([lost])
    throw cluster.violation(
      "A client was told that \"\(lost.operation.command.text)\" is done, and the leader's log "
        + "does not have it.",
      "What was committed is in the log of every later leader.", "§5.4")
  }
}

extension ClusterCommands {
  static func soak(
    _ arguments: Arguments, _ surroundings: CommandContext
  ) async throws -> Int32 {
    var plan = try LocalCluster.Plan(
      for: "soak", arguments, chapters: Curriculum.withStores, minServers: 3, in: surroundings)
    plan.simulatesPowerFailure = Curriculum.withDisks.contains(plan.chapter)
    let seconds = try arguments.integer("--seconds", in: 1...3600) ?? 30
    let seed = try arguments.seed() ?? UInt64.random(in: 1...9_999)
    let screen = surroundings.console
    let record = try LocalClusterRecorder(arguments, in: surroundings)
    let fleet = try await LocalCluster(plan, in: surroundings)
    let rounds = SoakRound.generate(seed: seed, servers: plan.servers, duration: .seconds(seconds))
    let clients = SoakClients(ports: fleet.allClientPorts, seed: seed)
    let soak = Soak(cluster: fleet, rounds: rounds, clients: clients, console: screen)
    screen.writeWrapped(
      "Seed \(seed): \(SoakClients.count) clients, \(plan.servers) servers, "
        + "\(rounds.count) rounds of trouble.", indent: 0)
    do {
      try await record.run(fleet, seed: seed) {
        let run = await Result(catching: soak.run)
        if let file = arguments.values["--history"] {
          try Data(clients.history.jsonLines.utf8).write(toPath: file)
        }
        try run.get()
        try soak.checkHistory()
      }
      let (ok, failed, unknown) = clients.history.counts
      screen.writeWrapped(
        "\(ok) operations were answered, \(failed) refused, and \(unknown) have an unknown "
          + "outcome.", indent: 0)
      screen.write("The answers are linearizable, and no acknowledged write is lost.")
      return 0
    } catch  where !(error is CancellationError) {
      if !soak.history.lines.isEmpty { screen.write(["What happened:"] + soak.history.lines) }
      screen.write(fleet.failureReport(for: error, style: screen.style))
      return 1
    }
  }
}
