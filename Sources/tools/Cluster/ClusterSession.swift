internal import Commands
internal import Contracts
internal import Foundation
internal import Lab
internal import Live
internal import RaftLab
internal import Synchronization

/// Carries out what is typed to a running cluster, in a terminal or on its page.
struct ClusterSession: Sendable {
  let fleet: Fleet
  let style: Style
  private let turns = Turns()

  /// How long a write or a read may look for a server that takes it.
  private static let storeLimit = Duration.seconds(6)
  private static let leaderLimit = Duration.seconds(10)

  /// What came of a command: the lines to show.
  ///
  /// - Throws: `Trouble`, where it did not work.
  func run(_ command: ClusterCommand) async throws -> [String] {
    guard command.changesServers else { return try await carryOut(command) }
    // One command at a time, from the terminal and from the page: so a server is not started twice.
    return try await turns.take { try await carryOut(command) }
  }

  /// The page of the cluster in a browser, which sends its commands here.
  ///
  /// - Parameter port: 0 is one that is free.
  /// - Throws: `Trouble`, where the port cannot be had.
  func page(port: Int) throws -> LivePage {
    try LivePage.serving(.cluster, port: port) { await answer($0) }
  }

  /// Carries out a line that the page has sent.
  func answer(_ line: String) async -> LivePage.Answer {
    do {
      switch try ClusterCommand(line, servers: fleet.servers) {
      case nil: throw Trouble("There is no command on the line.")
      case .quit: throw Trouble("`quit` is typed where the cluster was started.")
      case let command?: return LivePage.Answer(isDone: true, try await run(command))
      }
    } catch {
      return LivePage.Answer(isDone: false, ["\(error)"])
    }
  }

  private func carryOut(_ command: ClusterCommand) async throws -> [String] {
    switch command {
    case .kill(let whom):
      let servers = try await numbers(of: whom)
      try await fleet.kill(servers)
      return ["Killed: \(names(servers))."]
    case .restart(let whom):
      return try await each(whom, "Restarted, on what was saved", fleet.restart)
    case .pause(let whom): return try await each(whom, "Paused", fleet.pause)
    case .resume(let whom): return try await each(whom, "Resumed", fleet.resume)
    case .cut(let groups): return try await cut(groups)
    case .slow(let whom, let milliseconds):
      let said = milliseconds == 0 ? "No longer slow" : "Slow by \(milliseconds) ms"
      return try await each(whom, said) { try fleet.slow($0, by: milliseconds) }
    case .elect(let whom):
      return try await each(whom, "The election timer has run out", fleet.elect)
    case .heal:
      try fleet.heal()
      return ["The network is whole."]
    case .add:
      let server = try await fleet.add()
      return ["S\(server) has the log, and joins the cluster."]
    case .remove(let whom):
      return try await each(whom, "Removed, and ended for good", fleet.remove)
    case .store(let operation): return [try await run(operation)]
    case .log(let whom):
      return try await numbers(of: whom).flatMap { try log(of: $0) }
    case .status: return fleet.views.table(style: style) + list
    case .waitForLeader:
      let leader = try await leader()
      return ["S\(leader.server) leads term \(leader.term)."]
    case .help: return help
    case .quit: return []
    }
  }

  /// Does something to each of these servers, one after another, and says so.
  private func each(
    _ whom: ClusterCommand.Whom, _ said: String, _ change: (Int) async throws -> Void
  ) async throws -> [String] {
    let servers = try await numbers(of: whom)
    for server in servers { try await change(server) }
    return ["\(said): \(names(servers))."]
  }

  /// Which servers the cluster has, where these come and go.
  private var list: [String] {
    guard let servers = fleet.leader?.servers else { return [] }
    return ["  The cluster has \(names(servers))."]
  }

  private var help: [String] {
    let redis =
      "Other programs use the servers as a Redis cluster: "
      + "`redis-cli -c -p \(fleet.clientPorts[0])`, "
      + "or a library. There are GET, SET (with NX or IFEQ), DEL and EXISTS. Several keys of one "
      + "command are done one by one."
    return style.table(ClusterCommand.all) + style.wrapped(redis, indent: 2)
  }

  private func names(_ servers: [Int]) -> String {
    servers.map { "S\($0)" }.joined(separator: ", ")
  }

  private func numbers(of whom: ClusterCommand.Whom) async throws -> [Int] {
    switch whom {
    case .servers(let numbers): numbers
    case .leader: [try await leader().server]
    }
  }

  private func leader() async throws -> NodeStatus {
    if let leader = try await fleet.leader(within: Self.leaderLimit) { return leader }
    let present = fleet.present.count
    let missing = present - fleet.running.count
    let reason =
      if 2 * missing >= present {
        "\(missing) of \(present) servers do not run, and a leader needs the "
          + "votes of a majority (§5.2)."
      } else if !fleet.ways.withLock({ $0.cuts.isEmpty }) {
        "The network is cut, and a leader has to reach a majority (§5.2). `heal` joins it again."
      } else {
        "No server won an election in 10 s; `status` shows how far the servers are."
      }
    throw Trouble("There is no leader. \(reason)")
  }

  private func cut(_ groups: [ClusterCommand.Whom]) async throws -> [String] {
    var numbers: [[Int]] = []
    for group in groups { numbers.append(try await self.numbers(of: group)) }
    let named = numbers.flatMap { $0 }
    guard Set(named).count == named.count else {
      throw Trouble("S\(named[0]) leads, and it stands on one side of a cut.")
    }
    try fleet.cut(numbers)
    let sides = numbers.map(names) + (numbers.count == 1 ? ["all others"] : [])
    return ["Cut: \(sides.joined(separator: " | "))."]
  }

  private func run(_ operation: KeyValue.Operation) async throws -> String {
    let index = (fleet.leader?.server ?? fleet.running.first ?? 1) - 1
    switch await reply(to: operation, askingFirst: index) {
    case .answered(.value(let value)): return value?.inert ?? "(no value)"
    case .answered(.deleted(false)): return "There was nothing to delete."
    case .answered(let answer):
      return answer == .done || answer == .deleted(true)
        ? "Acknowledged: the server says that it is done." : "\(answer)"
    case .refused(let reason):
      throw Trouble("No server took it, so it will not happen. The last answer: \(reason)")
    case .rejected(let reason), .unfitting(let reason): throw Trouble(reason)
    case .unknown(let reason):
      throw Trouble("It is unknown whether it happened; `get` would show. \(reason)")
    }
  }

  /// On a thread of its own: many requests may wait at the same time for a leader that does not
  /// come.
  private func reply(
    to operation: KeyValue.Operation, askingFirst index: Int
  ) async -> StoreClient.Reply {
    await withCheckedContinuation { continuation in
      Thread { [ports = fleet.clientPorts] in
        let client = StoreClient(ports: ports, askingFirst: index)
        continuation.resume(returning: client.run(operation, limit: Self.storeLimit))
      }.start()
    }
  }

  private func log(of server: Int) throws -> [String] {
    guard let status = fleet.status(of: server) else {
      throw Trouble("S\(server) does not answer. `status` shows whether it runs.")
    }
    guard let entries = status.log else {
      throw Trouble("A server of chapter \(fleet.plan.chapter.number) has no log.")
    }
    let before = status.snapshot.map {
      ["  S\(server) has a snapshot of \($0.bytes) bytes, up to index \($0.lastIncludedIndex)."]
    }
    guard !entries.isEmpty else { return before ?? ["  S\(server) has no entries."] }
    let commit = status.commitIndex ?? 0
    return (before ?? []) + ["  S\(server)   index   term   command"].map(style.quiet)
      + entries.map { entry in
        let numbers = "\(entry.index)".rightAligned(to: 12) + "\(entry.term)".rightAligned(to: 7)
        let mark = entry.index <= commit ? "" : "   (not known to be committed)"
        return "\(numbers)   \(entry.command.inert)\(mark)"
      }
  }
}

/// Runs bodies one after another, in the order in which they came.
actor Turns {
  private var last: Task<Void, Never>?

  func take<Result: Sendable>(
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
