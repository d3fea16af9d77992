public import Raft

/// The requirements for your `State` in chapter 7: a client that can retry safely, because the
/// servers apply each command at most once.
public protocol ClientsContract: Actor {
  /// The state machine that each server applies its log to: your `AtMostOnce`.
  associatedtype Machine: SessionStateMachine

  /// Creates a client that tries each request up to `maxAttempts` times.
  init(servers: [ServerID], network: any ClientTransport, maxAttempts: Int)

  /// Sends a request, retrying until a server responds with a result (step 7.4).
  ///
  /// - Returns: The response, or nil if the outcome is unknown.
  func sendWithRetries(_ request: ClientRequest) async -> KeyValue.Response?

  /// Executes an operation at most once (step 7.5). Several calls can be in flight at a time.
  ///
  /// - Returns: The response, or nil if the outcome is unknown.
  func execute(_ operation: KeyValue.Operation) async -> KeyValue.Response?
}

/// A state machine that deduplicates commands by keeping a session for each client.
///
/// Sessions change only in response to log entries, so they're identical on every server.
public protocol SessionStateMachine: StateMachine {
  /// Creates a state machine that keeps sessions for up to `maxSessions` clients.
  init(maxSessions: Int)

  /// Registers a new client and returns a nonnegative ID that has never been used (step 7.1).
  mutating func register() -> Int

  /// Applies a command unless it's a duplicate, and returns its response (step 7.1).
  mutating func apply(_ command: SessionCommand) -> KeyValue.Response

  /// Applies a client's request. Every request in the log goes through this method.
  mutating func apply(_ request: ClientRequest) -> KeyValue.Response
}

/// An operation tagged with a client ID and a sequence number, which stay the same on a retry.
public struct SessionCommand: Hashable, Codable, Sendable {
  /// The ID that the client received when it registered.
  public let clientID: Int
  /// The sequence number: 1 for the client's first command, 2 for the next, and so on.
  public let sequenceNumber: Int
  /// The sequence number of the oldest command whose response the client may still need.
  public let lowestInFlight: Int
  public let operation: KeyValue.Operation

  private enum CodingKeys: String, CodingKey {
    case clientID = "client"
    case sequenceNumber = "number"
    case lowestInFlight = "firstAwaited"
    case operation
  }

  public init(
    clientID: Int, sequenceNumber: Int, lowestInFlight: Int, _ operation: KeyValue.Operation
  ) {
    self.clientID = clientID
    self.sequenceNumber = sequenceNumber
    self.lowestInFlight = lowestInFlight
    self.operation = operation
  }
}

/// A request from a client to the cluster.
public enum ClientRequest: Hashable, Codable, Sendable {
  /// Asks for a new client ID.
  case register
  case command(SessionCommand)
}

/// A client's connection to the servers. It can lose requests and responses.
public protocol ClientTransport: Sendable {
  /// Sends a request to a server and waits for the response.
  ///
  /// - Throws: `RPCTimeout` on a timeout, in which case the server may or may not have received
  ///   the request, or `CancellationError` if the calling task is canceled.
  func send(_ request: ClientRequest, to server: ServerID) async throws -> Outcome

  /// Waits briefly, so the client can back off before a retry.
  ///
  /// - Throws: `CancellationError` if the calling task is canceled.
  func backOff() async throws
}

// MARK: - Encoding requests as commands

extension ClientRequest {
  /// The request encoded as a log command.
  ///
  /// The command is either "register" or a string such as "once 3 8 6 put color blue", where 3 is
  /// the client ID, 8 is the sequence number, and 6 is `lowestInFlight`.
  public var command: Command {
    switch self {
    case .register: Command("register")
    case .command(let command):
      Command(
        "once \(command.clientID) \(command.sequenceNumber) \(command.lowestInFlight) "
          + command.operation.command.text)
    }
  }

  /// Decodes a request from a command, or returns nil if the command isn't a client request.
  public init?(_ command: Command) {
    // Every command passes through here, so check the prefix before splitting a long value.
    guard command == "register" || command.text.hasPrefix("once ") else { return nil }
    let words = command.text.split(separator: " ", maxSplits: 4, omittingEmptySubsequences: false)
    if words == ["register"] {
      self = .register
    } else if words.count == 5, words[0] == "once", let clientID = Int(words[1]),
      let sequenceNumber = Int(words[2]), let lowestInFlight = Int(words[3]),
      let operation = KeyValue.Operation(Command(String(words[4])))
    {
      self = .command(
        SessionCommand(
          clientID: clientID, sequenceNumber: sequenceNumber, lowestInFlight: lowestInFlight,
          operation))
    } else {
      return nil
    }
  }
}

extension SessionStateMachine {
  public init() { self.init(maxSessions: 1_000) }

  public mutating func apply(_ command: Command) -> KeyValue.Response {
    ClientRequest(command).map { apply($0) } ?? .notUnderstood
  }

  /// Rejects a bare operation, which can't be deduplicated without a client ID and sequence number.
  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Response {
    .notUnderstood
  }
}
