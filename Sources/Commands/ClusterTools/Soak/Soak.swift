internal import CLI
internal import Contracts
internal import Feedback
internal import Foundation
internal import Grading
internal import Linearizability
internal import Platform
internal import Raft

/// A soak test, which injects random faults while clients run and then checks the client history.
struct Soak: Sendable {
  let cluster: LocalCluster
  let rounds: [SoakRound]
  let clients: SoakClients
  let console: Console
  let timeline = SoakTimeline()

  private static let timeout = Duration.seconds(30)

  /// Runs every round, then reads every key. Throws a `RuleViolation` if a check fails.
  func run() async throws {
    try await expectLeader()
    // Retrying an increment is safe only with client sessions.
    let hasSessions = cluster.plan.chapter.features.contains(.sessions)
    let counter = hasSessions ? SoakCounter(ports: cluster.allClientPorts) : nil
    clients.start()
    counter?.start()
    let progress = ProgressIndicator("running …", console: console)
    do {
      defer { progress.end() }
      for number in rounds.indices {
        try await runRound(number)
        try cluster.checkForUnexpectedExit()
      }
    } catch {
      try? await clients.finish()
      throw error
    }
    try await clients.finish()
    try await expectLeader()
    if let counter { console.writeWrapped(try await counter.verify(cluster), indent: 0) }
    if cluster.plan.spareCount > 0 {
      let added = cluster.servers.count - cluster.plan.serverCount
      let removed = cluster.servers.count(where: cluster.isRemoved)
      console.writeWrapped(
        "During the faults, \(added) servers joined and \(removed) were removed.", indent: 0)
    }
    let readProgress = ProgressIndicator("reading every key one last time …", console: console)
    defer { readProgress.end() }
    if let (key, reason) = clients.readAllKeys() {
      throw cluster.missedDeadline(
        "All servers are running again, but key \"\(key)\" can't be read. \(reason)",
        "A connected quorum is enough to make progress.", "§5.3",
        expected: "a successful read", actual: "a failed read")
    }
    try cluster.checkForUnexpectedExit()
  }

  private func runRound(_ number: Int) async throws {
    let round = rounds[number]
    try await Task.sleep(for: round.quietTime)
    let change = try await startMembershipChange(inRound: number)
    defer { change?.cancel() }
    let time = MonotonicClock.nanoseconds
    let description = try await inject(round.faults)
    timeline.record(description, at: time)
    // Without a terminal, progress can't be updated in place, so print every tenth round.
    console.showProgress(
      "\(timeline.elapsedSeconds) s, round \(number + 1) of \(rounds.count), \(clients.count) "
        + "operations: \(description)", isMilestone: number % 10 == 9)
    try await Task.sleep(for: round.faultTime)
    try cluster.heal()
    for server in cluster.servers {
      switch cluster.state(of: server) {
      case .killed where !cluster.isRemoved(server): try await cluster.restart(server)
      case .paused: try cluster.resume(server)
      case .starting, .running, .killed, .exited: break
      }
    }
    timeline.record("all servers are running and connected again", at: MonotonicClock.nanoseconds)
    if let change { timeline.record(try await finish(change), at: MonotonicClock.nanoseconds) }
  }

  private func inject(_ faults: [SoakRound.Fault]) async throws -> String {
    var healthyServers = cluster.runningServers
    let leader = cluster.leader?.server
    var isolatedServers: [Int] = []
    var descriptions: [String] = []
    /// Applies a fault to a healthy server, if any are left.
    func apply(
      to target: SoakRound.Target, _ description: String, _ fault: (Int) async throws -> Void
    ) async throws {
      guard !healthyServers.isEmpty else { return }
      let server =
        switch target {
        case .leader: healthyServers.remove(at: healthyServers.firstIndex { $0 == leader } ?? 0)
        case .other(let number): healthyServers.remove(at: number % healthyServers.count)
        }
      try await fault(server)
      descriptions.append("S\(server)\(server == leader ? ", the leader," : "") \(description)")
    }
    for fault in faults {
      switch fault {
      case .killAll:
        try await cluster.kill(healthyServers)
        descriptions.append("all servers are killed at once")
      case .kill(let target): try await apply(to: target, "is killed", cluster.kill)
      case .pause(let target): try await apply(to: target, "is paused", cluster.pause)
      case .isolate(let target):
        try await apply(to: target, "is isolated") { server in
          isolatedServers.append(server)
          try cluster.partition([isolatedServers])
        }
      case .slow(let target, let delay):
        try await apply(to: target, "is slowed by \(delay) ms") {
          try cluster.slow($0, milliseconds: delay)
        }
      }
    }
    return cluster.namingOwners(in: descriptions.joined(separator: "; "))
  }

  private func expectLeader() async throws {
    if try await cluster.expectLeader(timeout: Self.timeout) != nil { return }
    throw cluster.missedDeadline(
      "No leader was elected within \(ResultFormatter.describe(Self.timeout)), although all "
        + "servers are running and connected.",
      "Servers that don't hear from a leader elect a new leader.", "§5.2",
      expected: "a leader", actual: "no leader")
  }

  /// Checks that the history is linearizable, and that the leader has every acknowledged write.
  func checkHistory() throws {
    let history = clients.history
    let count = history.operations.count
    let progress = ProgressIndicator("checking \(count) operations …", console: console)
    defer { progress.end() }
    switch LinearizabilityChecker.result(for: history) {
    case .linearizable: break
    case .violated(let violation):
      self.timeline.add(violation.operations)
      throw cluster.violation(
        "On key \"\(violation.key)\": \(violation.summary)",
        "Each operation takes effect at a single instant between its call and its response, as if "
          + "there were only one server.", "§8", violation.facts,
        expected: violation.expected, actual: violation.actual)
    case .undecided(let key):
      throw WorkbookError(
        "The linearizability check of key \"\(key)\" was inconclusive: it found no violation, but "
          + "there are too many possible orders to try them all. Run again with another seed.")
    }
    try checkLog(history)
  }

  private func checkLog(_ history: ClientHistory) throws {
    let leader = cluster.leader
    // Compacted entries aren't in the log, but the final reads have already checked their effects.
    guard leader?.snapshot == nil else { return }
    guard let leader, let log = ServerStatus.fetchLog(port: cluster.clientPorts[leader.server - 1])
    else { throw WorkbookError("Can't read the leader's whole log.") }
    let commands = Set(log.map(\.command))
    let lostWrite = history.operations.first {
      guard case .put = $0.operation, $0.completion == .ok(.done) else { return false }
      return !commands.contains($0.operation.command.text)
    }
    guard let lostWrite else { return }
    self.timeline.add([lostWrite])
    throw cluster.violation(
      "`\(lostWrite.operation.command.text)` was acknowledged, but it isn't in the leader's log.",
      "Every later leader has all committed entries.", "§5.4",
      expected: "an entry for the write", actual: "no such entry")
  }
}

extension ClusterCommands {
  static func soak(_ arguments: Arguments, _ context: CommandContext) async throws -> Int32 {
    let plan = try LocalCluster.Plan(testCommand: "soak", arguments, context: context)
    let duration = Duration.seconds(try arguments.integer("--seconds", in: 1...3600) ?? 30)
    let seed = try arguments.seed() ?? UInt64.random(in: 1...9_999)
    let console = context.console
    let recorder = try LocalClusterRecorder(arguments, context: context)
    let cluster = try await LocalCluster(plan, context: context)
    if let notice = cluster.folder.commit() { console.writeWrapped(notice, indent: 0) }
    let rounds = SoakRound.generate(seed: seed, servers: plan.serverCount, duration: duration)
    let clients = SoakClients(ports: cluster.allClientPorts, seed: seed)
    let soak = Soak(cluster: cluster, rounds: rounds, clients: clients, console: console)
    console.writeWrapped(
      "Seed \(seed): \(SoakClients.count) clients, \(plan.serverCount) servers, "
        + "\(rounds.count) rounds of faults.", indent: 0)
    if let roster = cluster.roster { console.writeWrapped(roster, indent: 0) }
    do {
      try await recorder.run(cluster, seed: seed) {
        let result = await Result(catching: soak.run)
        if let file = arguments.values["--history"] {
          try Data(clients.history.jsonLines.utf8).write(toPath: file)
        }
        try result.get()
        try soak.checkHistory()
      }
      cluster.folder.markAsPassed()
      let (ok, failed, unknown) = clients.history.counts
      console.writeWrapped(
        "\(ok) operations succeeded, \(failed) were rejected, and \(unknown) have an unknown "
          + "outcome.", indent: 0)
      console.write("The history is linearizable, and no acknowledged write was lost.")
      return 0
    } catch  where !(error is CancellationError) {
      if !soak.timeline.lines.isEmpty { console.write(["What happened:"] + soak.timeline.lines) }
      await cluster.reportFailure(error, on: console)
      console.writeWrapped(plan.outputNotice, indent: 0)
      return 1
    }
  }
}
