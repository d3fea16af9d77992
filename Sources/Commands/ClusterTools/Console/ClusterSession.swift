internal import CLI
internal import Contracts
internal import Dashboard
internal import Foundation
package import Grading
internal import Platform
internal import Raft
internal import Server
internal import Synchronization

/// Executes commands on a running cluster, from either the terminal or the live page.
package struct ClusterSession: Sendable {
  package let cluster: LocalCluster
  package let style: TextStyle
  private let queue = SerialTaskQueue()

  /// How long to keep retrying a read or write that no server accepts.
  private static let storeTimeout = Duration.seconds(6)
  private static let leaderTimeout = Duration.seconds(10)

  package init(cluster: LocalCluster, style: TextStyle) {
    self.cluster = cluster
    self.style = style
  }

  func run(_ command: ClusterCommand) async throws -> [String] {
    guard command.changesCluster else { return try await execute(command) }
    // Serialize changes from the terminal and the page, so that a server can't be started twice.
    return try await queue.run { try await execute(command) }.map(cluster.namingOwners)
  }

  /// Serves the cluster's live page, which sends its commands to this session.
  ///
  /// - Parameter port: The port to listen on, or 0 for any free port.
  /// - Throws: `WorkbookError` if the port is unavailable.
  package func servePage(port: Int) throws -> LivePage {
    try LivePage.serving(.cluster, port: port) { await handle($0) }
  }

  func handle(_ line: String) async -> LivePage.CommandResult {
    do {
      switch try ClusterCommand(line, servers: cluster.servers) {
      case nil: throw WorkbookError("Enter a command.")
      case .quit: throw WorkbookError("`quit` works only in the terminal that started the cluster.")
      case let command?: return .init(succeeded: true, lines: try await run(command))
      }
    } catch {
      return .init(succeeded: false, lines: ["\(error)"])
    }
  }

  /// `redis-cli` would remove the quotes, so taking them literally would give a puzzling result.
  private func rejectQuotes(in operation: KeyValue.Operation) throws {
    var words: [(role: String, text: String)] = [("key", operation.key)]
    if case .compareAndSet(_, let expected?, _) = operation {
      words.append(("expected value", expected))
    }
    for (role, text) in words where text.hasPrefix("\"") || text.hasPrefix("'") {
      throw WorkbookError(
        "Quotes have no meaning here, so the \(role) must be one word without them. For anything "
          + "else, use `redis-cli`.")
    }
  }

  private func execute(_ command: ClusterCommand) async throws -> [String] {
    switch command {
    case .kill(let target):
      let servers = try await serverNumbers(for: target)
      try await cluster.kill(servers)
      return ["Killed: \(names(servers))."]
    case .restart(let target):
      return try await forEachServer(target, "Restarted from disk", cluster.restart)
        + snapshotWarning
    case .pause(let target): return try await forEachServer(target, "Paused", cluster.pause)
    case .resume(let target): return try await forEachServer(target, "Resumed", cluster.resume)
    case .partition(let groups): return try await partition(groups)
    case .slow(let target, let delay):
      let confirmation = delay == 0 ? "No longer delayed" : "Delayed by \(delay) ms"
      return try await forEachServer(target, confirmation) {
        try cluster.slow($0, milliseconds: delay)
      }
    case .elect(let target):
      return try await forEachServer(target, "Election timer fired", cluster.fireElectionTimer)
    case .heal:
      try cluster.heal()
      return ["The network has healed."] + snapshotWarning
    case .add:
      return ["S\(try await cluster.addServer()) has caught up and is joining the cluster."]
    case .remove(let target):
      return try await forEachServer(target, "Removed and shut down") { server in
        try cluster.requireQuorum(without: server)
        try await cluster.remove(server)
      }
    case .store(let operation):
      try rejectQuotes(in: operation)
      return [try await run(operation)]
    case .submit(let command): return [try await submit(command)]
    case .log(let target): return try await serverNumbers(for: target).flatMap { try log(of: $0) }
    case .status:
      let configuration = cluster.leader?.servers.map {
        [cluster.namingOwners(in: "  Configuration: \(names($0)).")]
      }
      return cluster.views.table(style: style) + (configuration ?? []) + snapshotWarning
    case .waitForLeader:
      let leader = try await leader()
      return [cluster.namingOwners(in: "S\(leader.server) leads term \(leader.term).")]
    case .help: return helpText
    case .quit: return []
    }
  }

  /// Applies a change to each server in turn, and returns a confirmation.
  private func forEachServer(
    _ target: ClusterCommand.Target, _ confirmation: String, _ change: (Int) async throws -> Void
  ) async throws -> [String] {
    let servers = try await serverNumbers(for: target)
    for server in servers { try await change(server) }
    return ["\(confirmation): \(names(servers))."]
  }

  /// A warning if the leader's snapshot is too large to send to a server that has fallen behind.
  private var snapshotWarning: [String] {
    guard cluster.plan.chapter.features.contains(.snapshots),
      let size = cluster.leader?.snapshot?.bytes,
      let warning = NodeLimits().warning(forSnapshotOfSize: size)
    else { return [] }
    return style.wrapped(warning, indent: 2)
  }

  private var helpText: [String] {
    let redisNote: String =
      "Redis clients can use GET, SET, DEL and EXISTS: `redis-cli -c -p \(cluster.clientPorts[0])`"
    let entries: [Subcommand.HelpEntry] = ClusterCommand.helpLines.map { line in
      Subcommand.HelpEntry(line.examples.joined(separator: ", "), line.description)
    }
    return style.wrapped(redisNote, indent: 2) + style.table(entries)
  }

  private func names(_ ids: [Int]) -> String { ids.map { "S\($0)" }.joined(separator: ", ") }

  private func serverNumbers(for target: ClusterCommand.Target) async throws -> [Int] {
    switch target {
    case .servers(let numbers): numbers
    case .leader: [try await leader().server]
    }
  }

  private func leader() async throws -> ServerStatus {
    if let leader = try await cluster.waitForLeader(timeout: Self.leaderTimeout) { return leader }
    let reason: String =
      quorumProblem
      ?? "No server won an election within 10 s. Use `status` to see each server's state."
    throw WorkbookError("There is no leader. \(reason)")
  }

  /// The fault that keeps the cluster from having a leader, if there is such a fault.
  private var quorumProblem: String? {
    let memberCount: Int = cluster.members.count
    let downCount: Int = cluster.members.count { cluster.state(of: $0) != .running }
    if 2 * downCount >= memberCount {
      return "\(downCount) of \(memberCount) servers are down, and a leader needs votes from a "
        + "quorum (§5.2)."
    }
    let isPartitioned: Bool = cluster.networkFaults.withLock { !$0.blockedPeers.isEmpty }
    guard isPartitioned, cluster.leader == nil else { return nil }
    return "The network is partitioned, and a leader must reach a quorum (§5.2). Try `heal`."
  }

  private func partition(_ groups: [ClusterCommand.Target]) async throws -> [String] {
    var sides: [[Int]] = []
    for group in groups { sides.append(try await serverNumbers(for: group)) }
    guard Set(sides.joined()).count == sides.joined().count else {
      throw WorkbookError("The leader can't be on more than one side of a partition.")
    }
    try cluster.partition(sides)
    let labels = sides.map(names) + (sides.count == 1 ? ["all others"] : [])
    return ["Partitioned: \(labels.joined(separator: " | "))."]
  }

  private func run(_ operation: KeyValue.Operation) async throws -> String {
    let index = (cluster.leader?.server ?? cluster.runningServers.first ?? 1) - 1
    let isRead: Bool = operation == .get(key: operation.key)
    return try await describeResponse(isRead: isRead) { [ports = cluster.clientPorts] in
      StoreClient(ports: ports, firstServerIndex: index).run(operation, timeout: Self.storeTimeout)
    }
  }

  private func submit(_ command: Command) async throws -> String {
    // The console has to start and stop the servers that a configuration adds and removes.
    guard cluster.plan.spareCount == 0 || !command.text.hasPrefix("servers ") else {
      throw WorkbookError("Use `add` and `remove` to change the configuration.")
    }
    let index = try await leader().server - 1
    return try await describeResponse(isRead: false) { [ports = cluster.clientPorts] in
      StoreClient(ports: ports, firstServerIndex: index).submit(command, timeout: Self.storeTimeout)
    }
  }

  private func describeResponse(
    isRead: Bool, to request: @escaping @Sendable () -> StoreClient.Response
  ) async throws -> String {
    // The client blocks while it waits for a leader, so give each request its own thread.
    let response: StoreClient.Response = await withCheckedContinuation { continuation in
      Thread { continuation.resume(returning: request()) }.start()
    }
    switch response {
    case .answered(.value(let value)): return value?.escapingControlCharacters ?? "(no value)"
    case .answered(.deleted(false)): return "There was nothing to delete."
    case .answered(.done), .answered(.deleted(true)), .answered(.swapped(true)):
      return "Acknowledged."
    case .answered(.swapped(false)): return "The value didn't match, so nothing changed."
    case .answered(.notUnderstood): return "Committed, but the state machine didn't understand it."
    case .answered(let answer): return "\(answer)"
    case .retryable(let reason):
      throw WorkbookError(
        "No server accepted the command, so it had no effect. \(quorumProblem ?? reason)")
    case .rejected(let reason), .mismatched(let reason): throw WorkbookError(reason)
    case .unknown(let reason) where isRead:
      throw WorkbookError("The read got no answer. \(reason) Use `status` to see the servers.")
    case .unknown(let reason):
      throw WorkbookError("The outcome is unknown; use `get` to check. \(reason)")
    }
  }

  private func log(of server: Int) throws -> [String] {
    guard let status = cluster.status(of: server) else {
      throw WorkbookError("S\(server) isn't responding. Use `status` to see if it's running.")
    }
    guard let entries = status.log else {
      throw WorkbookError("Servers in chapter \(cluster.plan.chapter.number) don't have a log.")
    }
    let snapshotLine = status.snapshot.map {
      ["  S\(server) has a \($0.bytes)-byte snapshot through index \($0.lastIncludedIndex)."]
    }
    guard !entries.isEmpty else { return snapshotLine ?? ["  S\(server) has no entries."] }
    let commitIndex = status.commitIndex ?? 0
    return (snapshotLine ?? []) + ["  S\(server)   index   term   command"].map(style.dim)
      + entries.map { entry in
        let numbers = "\(entry.index)".rightAligned(to: 12) + "\(entry.term)".rightAligned(to: 7)
        let mark = entry.index <= commitIndex ? "" : "   (not known to be committed)"
        let ellipsis: String = entry.isTruncated == true ? "…" : ""
        return "\(numbers)   \(entry.command.escapingControlCharacters)\(ellipsis)\(mark)"
      }
  }
}

/// Runs asynchronous operations one at a time, in the order they were submitted.
actor SerialTaskQueue {
  private var lastTask: Task<Void, Never>?

  func run<Result: Sendable>(
    _ body: @escaping @Sendable () async throws -> Result
  ) async throws -> Result {
    let task = Task { [lastTask] in
      await lastTask?.value
      return try await body()
    }
    lastTask = Task { _ = await task.result }
    return try await task.value
  }
}
