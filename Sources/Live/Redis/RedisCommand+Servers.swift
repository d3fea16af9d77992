internal import Contracts
internal import Raft

extension RedisCommand {
  /// For people who replace a machine: chapter 10's servers come and go. Redis has no such command.
  static let servers = [
    RedisCommand("SERVERS [number ...]", "admin") { node, call throws(RedisValue) in
      guard node.host.changesServers else {
        throw .error("ERR The servers of this cluster do not change: that is chapter 10.")
      }
      if call.words.count == 1 { return node.tellServers(call) }
      let numbers = call.words.dropFirst().map { Int(String(decoding: $0, as: UTF8.self)) }
      let servers = numbers.compactMap { $0.map { ServerID($0) } }
      let known = node.world.settings.servers
      guard servers.count == numbers.count, servers.allSatisfy({ known[$0] != nil }) else {
        throw .error("ERR Behind SERVERS stand the numbers of servers that are known here.")
      }
      try node.change(to: servers, call)
    }
  ]
}

extension RaftNode {
  /// The servers that the cluster has, as far as this one knows.
  func servers(in report: ServerReport) -> [ServerID] {
    let settings = world.settings
    guard host.changesServers else { return settings.servers.keys.sorted() }
    configuration.update(with: report.persistent)
    return configuration.servers
  }

  func tellServers(_ call: RedisCommand.Call) {
    host.look { [self] report in
      call.answer(.list(servers(in: report).map { .number($0.number) }))
    }
  }

  /// Asks the cluster to have these servers from now on.
  func change(to servers: [ServerID], _ call: RedisCommand.Call) throws(RedisValue) {
    try checkRoom()
    call.client.noteChange()
    commands += 1
    host.submit(Command(servers: servers), isAside: false) { [self] outcome in
      commands -= 1
      switch outcome {
      case .applied: call.answer(.ok)
      case .refused(let leader?) where leader == world.settings.id:
        call.answer(
          .error(
            "TRYAGAIN The change cannot begin yet: one server at a time, and a new one first "
              + "has to catch up."))
      case .refused: refuse(call)
      case .unknown:
        call.answer(.unknown("Leadership was lost before the commit was seen"))
      }
    }
  }
}
