internal import Contracts
internal import Raft

extension RedisCommand {
  /// Shows or changes the cluster's configuration (chapter 10). Redis has no such command.
  static let membershipCommands = [
    RedisCommand("SERVERS [number ...]", "admin") { node, call throws(RedisValue) in
      guard node.host.supportsMembershipChanges else {
        throw .error("ERR Membership changes require a chapter 10 cluster.")
      }
      if call.arguments.count == 1 {
        return node.host.fetchReport { report in
          call.respond(.array(node.servers(in: report).map { .integer($0.number) }))
        }
      }
      let numbers = call.arguments.dropFirst().map { Int(String(decoding: $0, as: UTF8.self)) }
      let servers = numbers.compactMap { $0.map { ServerID($0) } }
      let knownServers = node.settings.servers
      guard servers.count == numbers.count, servers.allSatisfy({ knownServers[$0] != nil }) else {
        throw .error("ERR Each argument to SERVERS must be the number of a known server.")
      }
      try node.changeConfiguration(to: servers, call)
    }
  ]
}

extension RaftNode {
  /// Returns the servers in the latest configuration that this server knows of.
  func servers(in report: ServerReport) -> [ServerID] {
    guard host.supportsMembershipChanges else { return settings.servers.keys.sorted() }
    configurationTracker.update(with: report.persistent)
    return configurationTracker.servers
  }

  func changeConfiguration(to servers: [ServerID], _ call: RedisCommand.Call) throws(RedisValue) {
    let advice = "Change one server at a time, and let a new server catch up first."
    try checkCapacity()
    call.client.markAsWrite()
    pendingCommandCount += 1
    host.submit(Command(configuration: servers), bypassingLog: false) { [self] outcome in
      pendingCommandCount -= 1
      switch outcome {
      case .applied: call.respond(.ok)
      case .refused(let leader?) where leader == settings.id:
        call.respond(.error("TRYAGAIN The change can't start yet. \(advice)"))
      case .refused: redirect(call)
      case .unknown: call.respond(.steppedDown)
      }
    }
  }
}
