public import Contracts
import Grading
import Platform
public import Raft
import RaftTesting
@_exported public import SimulatedTesting
import Simulator
public import Testing
import Tracing

/// A cluster of your servers in the simulator, for use in a `.simulated` test.
///
/// Virtual time passes only while the test awaits something. Raft's invariants are checked after
/// every event, and a violation always fails the test. Chapters/Testing.md has examples.
public struct TestCluster: Sendable {
  let cluster: Cluster
  let seed: UInt64
  let serverType: any ServerContract.Type
  let tap: MessageTap = MessageTap()
  /// The time of the last random fault, not counting the final repairs.
  let lastFaultTime: Locked<Duration> = Locked(.zero)

  /// Starts servers S1, S2, and so on, as followers on a reliable network.
  ///
  /// - Parameters:
  ///   - spares: How many more servers to start outside the configuration (chapter 10).
  ///   - logTerms: For each server, the term of every entry in its log. The servers start in the
  ///     highest of these terms (chapters 4 and 8).
  ///   - electionTimeout: The range of election timeouts, in milliseconds.
  ///   - heartbeatInterval: The time between heartbeats, in milliseconds.
  public init(
    _ type: any ServerContract.Type, servers: Int = 3, spares: Int = 0, logTerms: [[Term]] = [],
    electionTimeout: ClosedRange<Int> = 150...300, heartbeatInterval: Int = 50
  ) throws {
    let run = try SimulatedRun.require()
    guard (1...9).contains(servers), (0...9 - servers).contains(spares) else {
      throw RunFailure("A cluster has 1 to 9 servers, including any spares.")
    }
    guard spares == 0 || type is any MembershipContract.Type else {
      throw RunFailure("Only chapter 10's servers can start as spares.")
    }
    guard
      [electionTimeout.lowerBound, electionTimeout.upperBound, heartbeatInterval].allSatisfy(
        (1...3_600_000).contains)
    else {
      throw RunFailure("A timer runs for 1 to 3,600,000 milliseconds.")
    }
    var options = ClusterOptions()
    options.disks = try Self.disks(with: logTerms, for: type, servers: servers)
    options.electionTimeout = electionTimeout
    options.heartbeatInterval = .milliseconds(heartbeatInterval)
    options.isTraced = true
    options.initialMemberCount = spares > 0 ? servers : nil
    cluster = Cluster(
      Array(repeating: type, count: servers + spares), simulation: run.simulation, seed: run.seed,
      options: options)
    seed = run.seed
    serverType = type
    cluster.dropsMessage = { [tap, unowned cluster] in tap.drops($0, in: cluster) }
    run.clusters.withLock { $0.append(self) }
  }

  private static func disks(
    with logTerms: [[Term]], for type: any ServerContract.Type, servers: Int
  )
    throws -> [PersistentState]
  {
    guard !logTerms.isEmpty else { return [] }
    guard type is any ReplicationContract.Type, !(type is any DisksContract.Type) else {
      throw RunFailure("Only the servers of chapters 4 and 8 can start with given logs.")
    }
    guard logTerms.count == servers, logTerms.allSatisfy({ $0 == $0.sorted() && $0.first ?? 1 > 0 })
    else {
      throw RunFailure("Give each server a log whose terms are at least 1 and never decrease.")
    }
    let term = logTerms.joined().max() ?? 0
    return logTerms.map { PersistentState(currentTerm: term, log: Log(.withTerms($0))) }
  }

  // MARK: - Running

  /// Runs the cluster for this much virtual time.
  public func run(for duration: Duration, sourceLocation: SourceLocation = #_sourceLocation)
    async throws
  {
    await cluster.run(for: duration)
    try checkInvariants(at: sourceLocation)
  }

  /// Runs the cluster until a condition holds, and throws if that takes too long.
  ///
  /// The condition is checked every millisecond.
  public func run(
    timeout: Duration = .seconds(10), sourceLocation: SourceLocation = #_sourceLocation,
    until condition: () -> Bool
  ) async throws {
    let isMet = await cluster.poll(atMost: timeout, until: condition)
    try checkInvariants(at: sourceLocation)
    guard !isMet else { return }
    throw RunFailure(
      "The condition was still false after \(ResultFormatter.describe(timeout)).",
      at: sourceLocation)
  }

  /// Runs the cluster until it has a `leader`, and throws if that takes too long.
  @discardableResult
  public func waitForLeader(
    timeout: Duration = .seconds(10), sourceLocation: SourceLocation = #_sourceLocation
  ) async throws -> ServerID {
    let deadline = cluster.now + timeout
    // A leader can be deposed between waking this task and running it.
    while leader == nil, cluster.now < deadline {
      await cluster.wait(atMost: deadline - cluster.now) { $0.liveness.agreement != nil }
      try checkInvariants(at: sourceLocation)
    }
    if let leader { return leader }
    throw RunFailure(
      "No leader was elected within \(ResultFormatter.describe(timeout)).", at: sourceLocation)
  }

  /// Sends a client's command, such as "put x 1", to one server and waits for the outcome.
  ///
  /// The key-value commands are those of the cluster's console, including "cas x 1 2".
  /// The outcome is `.unknown` if the server crashes or doesn't respond in time, and
  /// `.refused(leader: nil)` if it's already down.
  @discardableResult
  public func submit(
    _ command: String, to id: ServerID, timeout: Duration = .seconds(2),
    sourceLocation: SourceLocation = #_sourceLocation
  ) async throws -> Outcome {
    guard serverType is any ReplicationContract.Type else {
      throw RunFailure("Servers don't accept commands until chapter 4.", at: sourceLocation)
    }
    validate([id], at: sourceLocation)
    let result = await cluster.submit(Self.parse(command), to: id, timeout: timeout)
    try checkInvariants(at: sourceLocation)
    return switch result {
    case .answered(let outcome): outcome
    case .unreachable: .refused(leader: nil)
    case .crashed, .timedOut: .unknown
    }
  }

  /// Translates a console command. Anything else goes to the state machine as it is.
  private static func parse(_ text: String) -> Command {
    guard KeyValue.Operation(Command(text)) == nil,
      case .store(let operation) = try? ClusterCommand(text, servers: 1...9)
    else { return Command(text) }
    return operation.command
  }

  // MARK: - Inspecting

  /// Every server's ID, including those that are down.
  public var servers: [ServerID] { cluster.servers }

  public func servers(except excluded: ServerID...) -> [ServerID] {
    servers.filter { !excluded.contains($0) }
  }

  /// The leader that can reach a quorum, and that every server it can reach follows.
  public var leader: ServerID? { cluster.liveness.agreement?.leader }

  /// Returns a server's role, term, vote, log and indexes, or nil if it's down.
  public func report(of id: ServerID) -> ServerReport? { cluster.state(of: id)?.report }

  /// Returns the commands in a server's log, committed or not. If it's down, they're from its disk.
  ///
  /// A submitted "cas" appears as "swap" or "create".
  public func log(of id: ServerID, sourceLocation: SourceLocation = #_sourceLocation) -> [String] {
    validate([id], at: sourceLocation)
    let log = report(of: id)?.log ?? cluster.durableState(of: id)?.log
    return log?.entries.map(\.command.text) ?? []
  }

  /// Returns the server itself, which you can cast to your `State`, or nil if it's down.
  public func server(_ id: ServerID) -> (any ServerContract)? { cluster.server(id) }

  /// Returns the messages of one type that have been sent so far, whether or not they arrived.
  public func messages<Message: RaftMessage>(
    _ type: Message.Type, from sender: ServerID? = nil, to receiver: ServerID? = nil
  ) -> [Message] {
    tap.sent.compactMap { $0.message(type, from: sender, to: receiver) }
  }

  /// The run so far, including what the servers have printed.
  public var timeline: String {
    ClusterNarrator.lines(cluster.events, printed: cluster.printedLines).joined(separator: "\n")
  }

  func validate(_ ids: [ServerID], at location: SourceLocation) {
    for id in ids where !servers.contains(id) {
      Issue.record("This cluster has no server \(id).", sourceLocation: location)
    }
  }

  func checkInvariants(at location: SourceLocation) throws {
    if let violation { throw RunFailure(violation, at: location) }
  }
}

extension TestCluster: SimulatedSystem {
  private static let maxTimelineLines: Int = 30

  package var failureContext: [String] {
    var lines = ClusterNarrator.lines(cluster.events, printed: cluster.printedLines)
    let omitted = lines.count - Self.maxTimelineLines
    if omitted > 1 {
      lines[..<omitted] = ["… \(omitted) earlier lines. print(cluster.timeline) shows them all."]
    }
    let state = servers.map { "\($0) \(status(of: $0))" } + logLines
    return lines + ["At the first failure:"] + state.map { "  " + $0 }
  }

  private var logLines: [String] {
    let table = cluster.logTable
    guard !table.rows.allSatisfy(\.log.isEmpty) else { return [] }
    return ["The logs, by term, with │ after each commit index:"] + table.lines(width: 90)
  }

  private func status(of id: ServerID) -> String {
    guard let report = report(of: id) else { return "is down" }
    let blocked = cluster.events.reversed().prefix { $0.kind != .healed }
      .filter { $0.kind == .cut && $0.server == id }.compactMap(\.peer).sorted()
    return "is a \(report.role) in term \(report.currentTerm)"
      + (report.log.isEmpty ? "" : " with commitIndex \(report.commitIndex)")
      + (blocked.isEmpty ? "" : ", and can't reach \(blocked.joined(conjunction: "or"))")
  }

  package var violation: String? {
    cluster.misuses.first?.summary
      ?? cluster.violations.first.map {
        "\($0.summary) (\($0.name))\nexpected   \($0.expected)\nactual     \($0.actual)"
      }
  }

  package var warning: String? {
    guard cluster.now < lastFaultTime.value else { return nil }
    return "The test ended before its random faults did, so it may pass with a bug. Keep the "
      + "clients working until \(ResultFormatter.describe(lastFaultTime.value)) or later, for example "
      + "by calling `run(for:)` between commands."
  }

  package func shutDown() { cluster.shutDown() }
}
