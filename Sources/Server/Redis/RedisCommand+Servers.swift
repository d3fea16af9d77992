internal import Contracts
internal import Raft

extension RedisCommand {
  /// For people who replace a machine: chapter 10's servers come and go. Redis has no such command.
  static let servers = [
    RedisCommand("SERVERS [number ...]", "admin") { node, call throws(RedisValue) in
      guard node.host.supportsMembershipChanges else {
        throw .error("ERR The servers of this cluster do not change: that is chapter 10.")
      }
      if call.arguments.count == 1 { return node.respondWithServers(call) }
      let numbers = call.arguments.dropFirst().map { Int(String(decoding: $0, as: UTF8.self)) }
      let servers = numbers.compactMap { $0.map { ServerID($0) } }
      let known = node.environment.settings.servers
      guard servers.count == numbers.count, servers.allSatisfy({ known[$0] != nil }) else {
        throw .error("ERR Behind SERVERS stand the numbers of servers that are known here.")
      }
      try node.changeConfiguration(to: servers, call)
    }
  ]
}

extension RaftNode {
  /// The servers that the cluster has, as far as this one knows.
  func servers(in report: ServerReport) -> [ServerID] {
    let settings = environment.settings
    guard host.supportsMembershipChanges else { return settings.servers.keys.sorted() }
    configuration.update(with: report.persistent)
    return configuration.servers
  }

  func respondWithServers(_ call: RedisCommand.Call) {
    host.fetchReport { [self] report in
      call.respond(.array(servers(in: report).map { .integer($0.number) }))
    }
  }

  /// Asks the cluster to have these servers from now on.
  func changeConfiguration(to servers: [ServerID], _ call: RedisCommand.Call) throws(RedisValue) {
    try checkCapacity()
    call.client.markAsWrite()
    pendingCommandCount += 1
    host.submit(Command(servers: servers), bypassingLog: false) { [self] outcome in
      pendingCommandCount -= 1
      switch outcome {
      case .applied: call.respond(.ok)
      case .refused(let leader?) where leader == environment.settings.id:
        call.respond(
          .error(
            "TRYAGAIN The change cannot begin yet: one server at a time, and a new one first "
              + "has to catch up."))
      case .refused: redirect(call)
      case .unknown:
        call.respond(.unknown("Leadership was lost before the commit was seen"))
      }
    }
  }
}
