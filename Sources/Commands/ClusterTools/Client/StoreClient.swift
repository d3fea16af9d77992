package import Contracts
internal import Foundation
internal import Networking
internal import Raft
package import Server

/// A client that accesses the replicated key-value store over the Redis protocol.
///
/// The client finds the leader, and distinguishes a definite failure from an unknown outcome. It
/// isn't thread-safe.
package final class StoreClient {
  package enum Response: Hashable {
    case answered(KeyValue.Response)
    /// No server accepted the request, so it's safe to retry.
    case retryable(String)
    /// The request is invalid, and no server will ever accept it.
    case rejected(String)
    /// The request may have been applied, or may still be pending, so a retry could apply it twice.
    case unknown(String)
    /// The result belongs to a different request. The outcome is unknown, and a retry won't help.
    case mismatched(String)

    /// Why the attempt failed, or nil if it succeeded.
    var reason: String? {
      switch self {
      case .answered: nil
      case .retryable(let text), .rejected(let text), .unknown(let text), .mismatched(let text):
        text
      }
    }
  }

  /// The servers' client ports, starting with S1.
  private let ports: [Int]
  private let connections = ConnectionPool()
  /// The index of the server that responded last. The client tries this server first.
  private var currentServerIndex: Int

  package init(ports: [Int], firstServerIndex index: Int = 0) {
    self.ports = ports
    self.currentServerIndex = index % ports.count
  }

  /// Tries each server in turn until the operation is accepted or the timeout expires.
  package func run(_ operation: KeyValue.Operation, timeout: Duration) -> Response {
    retrying(for: timeout) { attempt(operation, timeout: $0) }
  }

  /// Does the same for a raw log command. Redis has no such command, so this uses HTTP.
  func submit(_ command: Command, timeout: Duration) -> Response {
    retrying(for: timeout) { timeout in
      let server = "S\(currentServerIndex + 1)"
      let response = connections.request(
        "POST", "/submit", body: command.text, headers: ["X-Workbook: cut"],
        port: ports[currentServerIndex], timeout: timeout)
      guard let response else { return .unknown("\(server) didn't respond.") }
      guard !(400..<500).contains(response.status) else {
        let fields = try? JSONDecoder().decode([String: String].self, from: response.body)
        return .rejected(fields?["error"] ?? "\(server) rejected the command.")
      }
      return switch try? JSONDecoder().decode(Outcome.self, from: response.body) {
      case .applied(let answer): .answered(answer)
      case .refused: .retryable("\(server) isn't the leader.")
      case .unknown: .unknown("\(server) stepped down before the command was committed.")
      case nil: .unknown("\(server) didn't commit the command in time.")
      }
    }
  }

  private func retrying(for timeout: Duration, _ attempt: (Duration) -> Response) -> Response {
    let deadline = ContinuousClock.now + timeout
    var response: Response
    repeat {
      response = attempt(max(deadline - .now, .milliseconds(100)))
      guard case .retryable = response else { return response }
      moveToNextServer()
      Thread.sleep(forTimeInterval: 0.02)
    } while ContinuousClock.now < deadline
    return response
  }

  package func moveToNextServer() { currentServerIndex = (currentServerIndex + 1) % ports.count }

  /// The maximum number of servers that one attempt visits by following redirects.
  private static let maxHops = 4

  /// Sends a request to the current server, and follows its redirects.
  package func attempt(_ request: some StoreRequest, timeout: Duration) -> Response {
    var port = ports[currentServerIndex]
    for _ in 0..<Self.maxHops {
      let (response, leaderPort) = exchange(request, port: port, timeout: timeout)
      guard let leaderPort else {
        if let serverIndex = ports.firstIndex(of: port) { currentServerIndex = serverIndex }
        return response
      }
      port = leaderPort
    }
    return .retryable("The servers keep redirecting to each other.")
  }

  /// Sends an operation to the server at `port`, without following redirects.
  package func send(_ operation: KeyValue.Operation, port: Int, timeout: Duration) -> Response {
    exchange(operation, port: port, timeout: timeout).0
  }

  /// Sends operations to the current server all at once, and returns how many it acknowledged.
  func pipeline(_ operations: [KeyValue.Operation], timeout: Duration) -> Int {
    var reader: RedisReader = RedisReader()
    var responses: [RedisValue] = []
    let bytes: [UInt8] = operations.flatMap(\.redisBytes)
    _ = try? connections.send(bytes, port: ports[currentServerIndex], timeout: timeout) {
      chunk -> Bool? in
      reader.add(chunk)
      while let response = try reader.next() { responses.append(response) }
      return responses.count < operations.count ? nil : true
    }
    return zip(operations, responses).count { $0.decodeAnswer(from: $1) != nil }
  }

  /// Sends a request to one server, and returns the response and the redirect port, if any.
  private func exchange(
    _ request: some StoreRequest, port: Int, timeout: Duration
  ) -> (Response, leader: Int?) {
    let server = ports.firstIndex(of: port).map { "S\($0 + 1)" } ?? "the server at port \(port)"
    do throws(LoopbackConnection.Failure) {
      var reader = RedisReader()
      let value = try connections.send(request.redisBytes, port: port, timeout: timeout) { chunk in
        reader.add(chunk)
        return try reader.next()
      }
      return (request.interpret(value, from: server), Self.redirectPort(in: value))
    } catch .refused {
      return (.retryable("\(server) is unreachable."), nil)
    } catch {
      return (.unknown("\(server) didn't respond."), nil)
    }
  }

  /// Returns the port of a redirect to a loopback address, such as "MOVED 9502 127.0.0.1:8101".
  static func redirectPort(in value: RedisValue) -> Int? {
    guard case .error(let text) = value else { return nil }
    let words = text.split(separator: " ")
    guard words.count == 3, words[0] == "MOVED", let address = SocketAddress(String(words[2])),
      address.isLoopback
    else { return nil }
    return address.port
  }
}

/// A request that a client can send over the Redis protocol.
package protocol StoreRequest {
  var redisArguments: [String] { get }

  /// Decodes the store's answer. Returns nil if `value` isn't a valid response to this request.
  func decodeAnswer(from value: RedisValue) -> KeyValue.Response?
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

  package func decodeAnswer(from value: RedisValue) -> KeyValue.Response? {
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
      ["ONCE", "\(command.clientID)", "\(command.sequenceNumber)", "\(command.lowestInFlight)"]
        + command.operation.redisArguments
    }
  }

  package func decodeAnswer(from value: RedisValue) -> KeyValue.Response? {
    switch (self, value) {
    case (.register, .integer(let client)): .registered(client)
    case (.register, _): nil
    case (.command(let command), _): command.operation.decodeAnswer(from: value)
    }
  }
}

extension StoreRequest {
  var redisBytes: [UInt8] { RedisValue.command(redisArguments.map { Array($0.utf8) }).bytes }

  func interpret(_ value: RedisValue, from server: String) -> StoreClient.Response {
    if let answer = decodeAnswer(from: value) { return .answered(answer) }
    guard case .error(let text) = value else {
      return .unknown("\(server) sent an unexpected response.")
    }
    let code = text.prefix { $0 != " " }
    let reason = String(text.dropFirst(code.count + 1))
    return switch code {
    case "MOVED": .retryable("\(server) isn't the leader.")
    case "CLUSTERDOWN", "TRYAGAIN": .retryable(reason)
    case "UNKNOWN": .unknown(reason)
    case "EXPIRED": .answered(.expired)
    case "MISMATCH": .mismatched(reason)
    default: .rejected(reason)
    }
  }
}
