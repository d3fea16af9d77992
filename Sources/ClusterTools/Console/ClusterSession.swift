internal import CLI
internal import Contracts
package import Dashboard
internal import Foundation
package import Grading
internal import Platform
internal import Synchronization

/// Carries out what is typed to a running cluster, in a terminal or on its page.
package struct ClusterSession: Sendable {
  package let cluster: LocalCluster
  package let style: TextStyle
  private let queue = SerialTaskQueue()

  /// How long a write or a read may look for a server that takes it.
  private static let storeTimeout = Duration.seconds(6)
  private static let leaderTimeout = Duration.seconds(10)

  package init(cluster: LocalCluster, style: TextStyle) {
    self.cluster = cluster
    self.style = style
  }

  /// What came of a command: the lines to show.
  ///
  /// - Throws: `WorkbookError`, where it did not work.
  func run(_ command: ClusterCommand) async throws -> [String] {
    guard command.changesCluster else { return try await execute(command) }
    // One command at a time, from the terminal and from the page: so a server is not started twice.
    return try await queue.run { try await execute(command) }
  }

  /// The page of the cluster in a browser, which sends its commands here.
  ///
  /// - Parameter port: 0 is one that is free.
  /// - Throws: `WorkbookError`, where the port cannot be had.
  package func servePage(port: Int) throws -> LivePage {
    try LivePage.serving(.cluster, port: port) { await handle($0) }
  }

  /// Carries out a line that the page has sent.
  func handle(_ line: String) async -> LivePage.CommandResult {
    do {
      switch try ClusterCommand(line, servers: cluster.servers) {
      case nil: throw WorkbookError("There is no command on the line.")
      case .quit: throw WorkbookError("`quit` is typed where the cluster was started.")
      case let command?: return LivePage.CommandResult(succeeded: true, try await run(command))
      }
    } catch {
      return LivePage.CommandResult(succeeded: false, ["\(error)"])
    }
  }

  private func execute(_ command: ClusterCommand) async throws -> [String] {
    switch command {
    case .kill(let whom):
      let servers = try await numbers(of: whom)
      try await cluster.kill(servers)
      return ["Killed: \(names(servers))."]
    case .restart(let whom):
      return try await forEachServer(whom, "Restarted, on what was saved", cluster.restart)
    case .pause(let whom): return try await forEachServer(whom, "Paused", cluster.pause)
    case .resume(let whom): return try await forEachServer(whom, "Resumed", cluster.resume)
    case .partition(let groups): return try await partition(groups)
    case .slow(let whom, let milliseconds):
      let said = milliseconds == 0 ? "No longer slow" : "Slow by \(milliseconds) ms"
      return try await forEachServer(whom, said) { try cluster.slow($0, by: milliseconds) }
    case .elect(let whom):
      return try await forEachServer(whom, "The election timer has run out", cluster.elect)
    case .heal:
      try cluster.heal()
      return ["The network is whole."]
    case .add:
      let server = try await cluster.add()
      return ["S\(server) has the log, and joins the cluster."]
    case .remove(let whom):
      return try await forEachServer(whom, "Removed, and ended for good", cluster.remove)
    case .store(let operation): return [try await run(operation)]
    case .log(let whom):
      return try await numbers(of: whom).flatMap { try log(of: $0) }
    case .status: return cluster.views.table(style: style) + configurationLines
    case .waitForLeader:
      let leader = try await leader()
      return ["S\(leader.server) leads term \(leader.term)."]
    case .help: return help
    case .quit: return []
    }
  }

  /// Does something to each of these servers, one after another, and says so.
  private func forEachServer(
    _ whom: ClusterCommand.Target, _ said: String, _ change: (Int) async throws -> Void
  ) async throws -> [String] {
    let servers = try await numbers(of: whom)
    for server in servers { try await change(server) }
    return ["\(said): \(names(servers))."]
  }

  /// Which servers the cluster has, where these come and go.
  private var configurationLines: [String] {
    guard let servers = cluster.leader?.servers else { return [] }
    return ["  The cluster has \(names(servers))."]
  }

  private var help: [String] {
    let redis =
      "Other programs use the servers as a Redis cluster: "
      + "`redis-cli -c -p \(cluster.clientPorts[0])`, "
      + "or a library. There are GET, SET (with NX or IFEQ), DEL and EXISTS. Several keys of one "
      + "command are done one by one."
    return style.table(ClusterCommand.helpLines) + style.wrapped(redis, indent: 2)
  }

  private func names(_ servers: [Int]) -> String {
    servers.map { "S\($0)" }.joined(separator: ", ")
  }

  private func numbers(of whom: ClusterCommand.Target) async throws -> [Int] {
    switch whom {
    case .servers(let numbers): numbers
    case .leader: [try await leader().server]
    }
  }

  private func leader() async throws -> NodeStatus {
    if let leader = try await cluster.waitForLeader(timeout: Self.leaderTimeout) { return leader }
    let present = cluster.members.count
    let missing = present - cluster.running.count
    let reason =
      if 2 * missing >= present {
        "\(missing) of \(present) servers do not run, and a leader needs the "
          + "votes of a majority (§5.2)."
      } else if !cluster.networkFaults.withLock({ $0.blockedPeers.isEmpty }) {
        "The network is cut, and a leader has to reach a majority (§5.2). `heal` joins it again."
      } else {
        "No server won an election in 10 s; `status` shows how far the servers are."
      }
    throw WorkbookError("There is no leader. \(reason)")
  }

  private func partition(_ groups: [ClusterCommand.Target]) async throws -> [String] {
    var numbers: [[Int]] = []
    for group in groups { numbers.append(try await self.numbers(of: group)) }
    let named = numbers.flatMap { $0 }
    guard Set(named).count == named.count else {
      throw WorkbookError("S\(named[0]) leads, and it stands on one side of a cut.")
    }
    try cluster.partition(numbers)
    let sides = numbers.map(names) + (numbers.count == 1 ? ["all others"] : [])
    return ["Cut: \(sides.joined(separator: " | "))."]
  }

  private func run(_ operation: KeyValue.Operation) async throws -> String {
    let index = (cluster.leader?.server ?? cluster.running.first ?? 1) - 1
    switch await send(operation, startingAt: index) {
    case .answered(.value(let value)): return value?.escapingControlCharacters ?? "(no value)"
    case .answered(.deleted(false)): return "There was nothing to delete."
    case .answered(let answer):
      return answer == .done || answer == .deleted(true)
        ? "Acknowledged: the server says that it is done." : "\(answer)"
    case .retryable(let reason):
      throw WorkbookError("No server took it, so it will not happen. The last answer: \(reason)")
    case .rejected(let reason), .mismatched(let reason): throw WorkbookError(reason)
    case .unknown(let reason):
      throw WorkbookError("It is unknown whether it happened; `get` would show. \(reason)")
    }
  }

  /// On a thread of its own: many requests may wait at the same time for a leader that does not
  /// come.
  private func send(
    _ operation: KeyValue.Operation, startingAt index: Int
  ) async -> StoreClient.Response {
    await withCheckedContinuation { continuation in
      Thread { [ports = cluster.clientPorts] in
        let client = StoreClient(ports: ports, startingAt: index)
        continuation.resume(returning: client.run(operation, timeout: Self.storeTimeout))
      }.start()
    }
  }

  private func log(of server: Int) throws -> [String] {
    guard let status = cluster.status(of: server) else {
      throw WorkbookError("S\(server) does not answer. `status` shows whether it runs.")
    }
    guard let entries = status.log else {
      throw WorkbookError("A server of chapter \(cluster.plan.chapter.number) has no log.")
    }
    let before = status.snapshot.map {
      ["  S\(server) has a snapshot of \($0.bytes) bytes, up to index \($0.lastIncludedIndex)."]
    }
    guard !entries.isEmpty else { return before ?? ["  S\(server) has no entries."] }
    let commit = status.commitIndex ?? 0
    return (before ?? []) + ["  S\(server)   index   term   command"].map(style.dim)
      + entries.map { entry in
        let numbers = "\(entry.index)".rightAligned(to: 12) + "\(entry.term)".rightAligned(to: 7)
        let mark = entry.index <= commit ? "" : "   (not known to be committed)"
        return "\(numbers)   \(entry.command.escapingControlCharacters)\(mark)"
      }
  }
}

/// Runs bodies one after another, in the order in which they came.
actor SerialTaskQueue {
  private var last: Task<Void, Never>?

  func run<Result: Sendable>(
    _ body: @escaping @Sendable () async throws -> Result
  ) async throws -> Result {
    let turn = Task { [last] in
      await last?.value
      return try await body()
    }
    last = Task { _ = await turn.result }
    return try await turn.value
  }
}
