internal import Contracts
internal import Foundation
internal import Live
internal import Platform

/// A client of the replicated store, which speaks the protocol of Redis as any other client does.
///
/// It finds the leader, and tells operations that certainly did not happen from those whose outcome
/// is unknown. For one thread at a time.
final class StoreClient {
  /// What became of one attempt.
  enum Reply: Hashable {
    case answered(KeyValue.Answer)
    /// No server took it. Asking again is safe.
    case refused(String)
    /// No server ever takes this.
    case rejected(String)
    /// It may have taken effect, or may yet: asking again could do it twice.
    case unknown(String)
    /// The answer belongs to another question. What happened is unknown, and asking again would
    /// bring the same.
    case unfitting(String)

    /// Why there is no answer; nil where there is one.
    var reason: String? {
      switch self {
      case .answered: nil
      case .refused(let reason), .rejected(let reason), .unknown(let reason),
        .unfitting(let reason):
        reason
      }
    }
  }

  /// The client ports of the servers, the first one's first.
  private let ports: [Int]
  private let connections = OpenConnections()
  /// The server to ask first: the one that answered last.
  private var index: Int

  init(ports: [Int], askingFirst index: Int = 0) {
    self.ports = ports
    self.index = index % ports.count
  }

  /// Asks until a server takes the operation, in turn; after `limit` it gives up.
  func run(_ operation: KeyValue.Operation, limit: Duration) -> Reply {
    let deadline = ContinuousClock.now + limit
    var reply: Reply
    repeat {
      reply = attempt(operation, limit: max(deadline - .now, .milliseconds(100)))
      guard case .refused = reply else { return reply }
      askNext()
      Thread.sleep(forTimeInterval: 0.02)
    } while ContinuousClock.now < deadline
    return reply
  }

  /// Turns to the next server.
  func askNext() { index = (index + 1) % ports.count }

  /// How often one attempt is sent on.
  private static let mostHops = 4

  /// Asks one server, and then the leader that it names.
  func attempt(_ question: some StoreQuestion, limit: Duration) -> Reply {
    var port = ports[index]
    for _ in 0..<Self.mostHops {
      let (reply, leader) = exchange(question, port: port, limit: limit)
      guard let leader else {
        if let known = ports.firstIndex(of: port) { index = known }
        return reply
      }
      port = leader
    }
    return .refused("The servers send on to each other.")
  }

  /// Asks the server at `port`, and no other.
  func ask(_ operation: KeyValue.Operation, port: Int, limit: Duration) -> Reply {
    exchange(operation, port: port, limit: limit).0
  }

  /// Asks one server; where it names another as the leader, returns that one's port, too.
  private func exchange(
    _ question: some StoreQuestion, port: Int, limit: Duration
  ) -> (Reply, leader: Int?) {
    let server = ports.firstIndex(of: port).map { "S\($0 + 1)" } ?? "the server at port \(port)"
    do throws(LoopbackConnection.Failure) {
      var reader = RedisReader()
      let words = RedisValue.command(question.words.map { Array($0.utf8) }).bytes
      let answer = try connections.ask(words, port: port, limit: limit) { more in
        reader.add(more)
        return try reader.next()
      }
      return (question.meaning(of: answer, from: server), Self.leader(in: answer))
    } catch {
      switch error {
      case .refused: return (.refused("\(server) is not there."), nil)
      case .lost: return (.unknown("\(server) gave no answer."), nil)
      }
    }
  }

  /// The port in "MOVED 9502 127.0.0.1:8101". No client is sent on to another machine.
  static func leader(in answer: RedisValue) -> Int? {
    guard case .error(let text) = answer else { return nil }
    let words = text.split(separator: " ")
    guard words.count == 3, words[0] == "MOVED", let address = SocketAddress(String(words[2])),
      address.isLoopback
    else { return nil }
    return address.port
  }
}

/// What a client may ask of the servers, in the protocol of Redis.
protocol StoreQuestion {
  /// The question as a command of Redis.
  var words: [String] { get }

  /// The store's answer that a value stands for; nil where it does not fit the question.
  func answer(in value: RedisValue) -> KeyValue.Answer?
}

extension KeyValue.Operation: StoreQuestion {
  var words: [String] {
    switch self {
    case .get(let key): ["GET", key]
    case .put(let key, let value): ["SET", key, value]
    case .delete(let key): ["DEL", key]
    case .compareAndSet(let key, nil, let value): ["SET", key, value, "NX"]
    case .compareAndSet(let key, let expected?, let value): ["SET", key, value, "IFEQ", expected]
    }
  }

  func answer(in value: RedisValue) -> KeyValue.Answer? {
    switch (self, value) {
    case (.get, .bytes(let bytes)): .value(String(decoding: bytes, as: UTF8.self))
    case (.get, .null): .value(nil)
    case (.put, .ok): .done
    case (.delete, .number(let count)): .deleted(count > 0)
    case (.compareAndSet, .ok): .swapped(true)
    case (.compareAndSet, .null): .swapped(false)
    default: nil
    }
  }
}

extension ClientRequest: StoreQuestion {
  var words: [String] {
    switch self {
    case .register: ["REGISTER"]
    case .command(let command):
      ["ONCE", "\(command.client)", "\(command.number)", "\(command.firstAwaited)"]
        + command.operation.words
    }
  }

  func answer(in value: RedisValue) -> KeyValue.Answer? {
    switch (self, value) {
    case (.register, .number(let client)): .registered(client)
    case (.register, _): nil
    case (.command(let command), _): command.operation.answer(in: value)
    }
  }
}

extension StoreQuestion {
  /// What a server's answer says about the question.
  func meaning(of value: RedisValue, from server: String) -> StoreClient.Reply {
    if let answer = answer(in: value) { return .answered(answer) }
    guard case .error(let text) = value else {
      return .unknown("\(server) gave an answer that does not fit.")
    }
    let code = text.prefix { $0 != " " }
    let reason = String(text.dropFirst(code.count + 1))
    return switch code {
    case "MOVED": .refused("\(server) does not lead.")
    case "CLUSTERDOWN", "TRYAGAIN": .refused(reason)
    case "UNKNOWN": .unknown(reason)
    case "EXPIRED": .answered(.expired)
    case "MISMATCH": .unfitting(reason)
    default: .rejected(reason)
    }
  }
}
