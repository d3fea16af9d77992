internal import Contracts

extension RedisCommand {
  /// Client sessions, which deduplicate retried commands (chapter 7). Redis has no such commands.
  static let sessionCommands = [
    RedisCommand("REGISTER", "write") { node, call throws(RedisValue) in
      try node.submit(ClientRequest.register.command, call) { answer in
        guard case .registered(let id) = answer else { return RaftNode.errorResponse(for: answer) }
        return .integer(id)
      }
    },
    RedisCommand("ONCE client seq first-awaited command key [arg ...]", "write") {
      node, call throws(RedisValue) in
      let numbers = call.arguments[1...3].compactMap { Int(String(decoding: $0, as: UTF8.self)) }
      guard numbers.count == 3, numbers.allSatisfy({ $0 > 0 }) else {
        throw .error(
          "ERR ONCE requires three positive numbers: the client ID, the command number, and the "
            + "lowest command number still awaiting a response.")
      }
      var innerCall = call
      innerCall.arguments.removeFirst(4)
      innerCall.attachSession = {
        SessionCommand(
          clientID: numbers[0], sequenceNumber: numbers[1], lowestInFlight: numbers[2], $0)
      }
      let name = innerCall.keyword(at: 0)
      guard let command = storeCommands.first(where: { $0.name == name }) else {
        throw .error("ERR ONCE supports only \(storeCommands.map(\.name).joined(separator: ", "))")
      }
      try command.checkArity(innerCall)
      try command.run(node, innerCall)
    },
  ]
}
