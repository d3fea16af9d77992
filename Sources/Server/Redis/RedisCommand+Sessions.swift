internal import Contracts

extension RedisCommand {
  /// For clients that ask again: chapter 7's servers carry out a command with a number at most
  /// once. Redis has no such commands.
  static let sessions = [
    RedisCommand("REGISTER", "write") { node, call throws(RedisValue) in
      try node.submit(ClientRequest.register.command, call) {
        if case .registered(let client) = $0 {
          .integer(client)
        } else {
          RaftNode.errorResponse(for: $0)
        }
      }
    },
    RedisCommand("ONCE client number awaited command key [word ...]", "write") {
      node, call throws(RedisValue) in
      let numbers = call.arguments[1...3].compactMap { Int(String(decoding: $0, as: UTF8.self)) }
      guard numbers.count == 3, numbers.allSatisfy({ $0 > 0 }) else {
        throw .error(
          "ERR Behind ONCE stand three numbers: the client's, the command's, and that of the first "
            + "command whose answer the client awaits.")
      }
      var own = call
      own.arguments.removeFirst(4)
      own.attachSession = {
        NumberedCommand(
          client: numbers[0], number: numbers[1], firstAwaited: numbers[2], $0)
      }
      let name = own.keyword(at: 0)
      guard let command = store.first(where: { $0.name == name }) else {
        throw .error("ERR ONCE is for \(store.map(\.name).joined(separator: ", "))")
      }
      try command.checkArity(own)
      try command.run(node, own)
    },
  ]
}
