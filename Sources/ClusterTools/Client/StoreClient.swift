package import Contracts
internal import Foundation
internal import Networking
package import Server

/// A client of the replicated store, which speaks the protocol of Redis as any other client does.
///
/// It finds the leader, and tells operations that certainly did not happen from those whose outcome
/// is unknown. For one thread at a time.
package final class StoreClient {
  /// What became of one attempt.
  package enum Response: Hashable {
    case answered(KeyValue.Answer)
    /// No server took it. Asking again is safe.
    case retryable(String)
    /// No server ever takes this.
    case rejected(String)
    /// It may have taken effect, or may yet: asking again could do it twice.
    case unknown(String)
    /// The answer belongs to another question. What happened is unknown, and asking again would
    /// bring the same.
    case mismatched(String)

    /// Why there is no answer; nil where there is one.
    var reason: String? {
      switch self {
      case .answered: nil
      case .retryable(let reason), .rejected(let reason), .unknown(let reason),
        .mismatched(let reason):
        reason
      }
    }
  }

  /// The client ports of the servers, the first one's first.
  private let ports: [Int]
  private let connections = ConnectionPool()
  /// The server to ask first: the one that answered last.
  private var index: Int

  package init(ports: [Int], startingAt index: Int = 0) {
    self.ports = ports
    self.index = index % ports.count
  }

  /// Asks until a server takes the operation, in turn; after `limit` it gives up.
  package func run(_ operation: KeyValue.Operation, timeout: Duration) -> Response {
    let deadline = ContinuousClock.now + timeout
    var reply: Response
    repeat {
      reply = attempt(operation, timeout: max(deadline - .now, .milliseconds(100)))
      guard case .retryable = reply else { return reply }
      moveToNextServer()
      Thread.sleep(forTimeInterval: 0.02)
    } while ContinuousClock.now < deadline
    return reply
  }

  /// Turns to the next server.
  package func moveToNextServer() { index = (index + 1) % ports.count }

  /// How often one attempt is sent on.
  private static let maxHops = 4

  /// Asks one server, and then the leader that it names.
  package func attempt(_ question: some StoreRequest, timeout: Duration) -> Response {
    var port = ports[index]
    for _ in 0..<Self.maxHops {
      let (reply, leader) = exchange(question, port: port, timeout: timeout)
      guard let leader else {
        if let known = ports.firstIndex(of: port) { index = known }
        return reply
      }
      port = leader
    }
    return .retryable("The servers send on to each other.")
  }

  /// Asks the server at `port`, and no other.
  package func send(_ operation: KeyValue.Operation, port: Int, timeout: Duration) -> Response {
    exchange(operation, port: port, timeout: timeout).0
  }

  /// Asks one server; where it names another as the leader, returns that one's port, too.
  private func exchange(
    _ question: some StoreRequest, port: Int, timeout: Duration
  ) -> (Response, leader: Int?) {
    let server = ports.firstIndex(of: port).map { "S\($0 + 1)" } ?? "the server at port \(port)"
    do throws(LoopbackConnection.Failure) {
      var reader = RedisReader()
      let words = RedisValue.command(question.redisArguments.map { Array($0.utf8) }).bytes
      let answer = try connections.send(words, port: port, timeout: timeout) { more in
        reader.add(more)
        return try reader.next()
      }
      return (question.interpret(answer, from: server), Self.redirectPort(in: answer))
    } catch {
      switch error {
      case .refused: return (.retryable("\(server) is not there."), nil)
      case .lost: return (.unknown("\(server) gave no answer."), nil)
      }
    }
  }

  /// The port in "MOVED 9502 127.0.0.1:8101". No client is sent on to another machine.
  static func redirectPort(in answer: RedisValue) -> Int? {
    guard case .error(let text) = answer else { return nil }
    let words = text.split(separator: " ")
    guard words.count == 3, words[0] == "MOVED", let address = SocketAddress(String(words[2])),
      address.isLoopback
    else { return nil }
    return address.port
  }
}

/// What a client may ask of the servers, in the protocol of Redis.
package protocol StoreRequest {
  /// The question as a command of Redis.
  var redisArguments: [String] { get }

  /// The store's answer that a value stands for; nil where it does not fit the question.
  func answer(in value: RedisValue) -> KeyValue.Answer?
}

extension KeyValue.Operation: StoreRequest {
  package var redisArguments: [String] {
    switch self {
    case .get(let key): ["GET", key]
    case .put(let key, let value): ["SET", key, value]
    case .delete(let key): ["DEL", key]
    case .compareAndSet(let key, nil, let value): ["SET", key, value, "NX"]
    case .compareAndSet(let key, let expected?, let value): ["SET", key, value, "IFEQ", expected]
    }
  }

  package func answer(in value: RedisValue) -> KeyValue.Answer? {
    switch (self, value) {
    case (.get, .bytes(let bytes)): .value(String(decoding: bytes, as: UTF8.self))
    case (.get, .null): .value(nil)
    case (.put, .ok): .done
    case (.delete, .integer(let count)): .deleted(count > 0)
    case (.compareAndSet, .ok): .swapped(true)
    case (.compareAndSet, .null): .swapped(false)
    default: nil
    }
  }
}

extension ClientRequest: StoreRequest {
  package var redisArguments: [String] {
    switch self {
    case .register: ["REGISTER"]
    case .command(let command):
      ["ONCE", "\(command.client)", "\(command.number)", "\(command.firstAwaited)"]
        + command.operation.redisArguments
    }
  }

  package func answer(in value: RedisValue) -> KeyValue.Answer? {
    switch (self, value) {
    case (.register, .integer(let client)): .registered(client)
    case (.register, _): nil
    case (.command(let command), _): command.operation.answer(in: value)
    }
  }
}

extension StoreRequest {
  /// What a server's answer says about the question.
  func interpret(_ value: RedisValue, from server: String) -> StoreClient.Response {
    if let answer = answer(in: value) { return .answered(answer) }
    guard case .error(let text) = value else {
      return .unknown("\(server) gave an answer that does not fit.")
    }
    let code = text.prefix { $0 != " " }
    let reason = String(text.dropFirst(code.count + 1))
    return switch code {
    case "MOVED": .retryable("\(server) does not lead.")
    case "CLUSTERDOWN", "TRYAGAIN": .retryable(reason)
    case "UNKNOWN": .unknown(reason)
    case "EXPIRED": .answered(.expired)
    case "MISMATCH": .mismatched(reason)
    default: .rejected(reason)
    }
  }
}
