// If your code doesn't compile, run `swift run workbook check 7`, which explains the error.

import Contracts
import Raft

/// Chapter 7, server side: a state machine wrapper that deduplicates commands, so that each command
/// is applied at most once.
public struct AtMostOnce<Store: StateMachine>: SessionStateMachine {
  /// The state machine that commands are applied to.
  var store = Store()
  /// The session of each client, keyed by client ID.
  var sessions: [Int: Session] = [:]
  /// The maximum number of sessions to keep.
  let maxSessions: Int
  /// The ID of the client that registered most recently, even if it has been evicted.
  var lastClientID = 0
  /// The number of requests applied from the log so far.
  var requestCount = 0

  /// What the servers remember about one client.
  struct Session {
    /// Cached responses for commands that the client may retry, keyed by sequence number.
    var responses: [Int: KeyValue.Response] = [:]
    /// The lowest sequence number for which the client may still need a response.
    var lowestInFlight = 1
    /// The value of `requestCount` at this client's most recent request.
    var lastUsed = 0
  }

  public init(maxSessions: Int) { self.maxSessions = maxSessions }

  /// Applies a client request. Every request in the log goes through this method.
  public mutating func apply(_ request: ClientRequest) -> KeyValue.Response {
    requestCount += 1
    switch request {
    case .register:
      if sessions.count == maxSessions { evictSession() }
      return .registered(register())
    case .command(let command):
      discardResponses(of: command.clientID, before: command.lowestInFlight)
      return apply(command)
    }
  }

  /// Opens a session for a new client and returns an ID that has never been used before.
  public mutating func register() -> Int {
    // TODO: 7.1 Open a session under a new client ID.
    // TODO: 7.3 Come back and count registering as a use of the session.
    todo("7.1 Deduplicating commands")
  }

  /// Applies a command and returns its response. A duplicate gets the cached response instead.
  public mutating func apply(_ command: SessionCommand) -> KeyValue.Response {
    // TODO: 7.1 Apply each command once, however often it arrives, and repeat its response.
    // TODO: 7.2 Come back and make sure that a command below the cutoff isn't applied again.
    // TODO: 7.3 Come back and count the command as a use of the session.
    todo("7.1 Deduplicating commands")
  }

  /// Discards a client's cached responses for all sequence numbers below `cutoff`.
  mutating func discardResponses(of clientID: Int, before cutoff: Int) {
    // TODO: 7.2 Drop the responses that the client is done with. The cutoff may be stale.
    todo("7.2 Discarding responses")
  }

  /// Evicts the least recently used session.
  mutating func evictSession() {
    // TODO: 7.3 Remove the least recently used session. Every server must pick the same one.
    todo("7.3 Evicting sessions")
  }
}

/// Chapter 7, client side: a client that finds the leader and retries until it gets a response.
public actor State: ClientsContract {
  /// The state machine that the servers run.
  public typealias Machine = AtMostOnce<KeyValue.Store>

  /// The servers in the cluster.
  let servers: [ServerID]
  /// The client's connection to those servers.
  let network: any ClientTransport
  /// The maximum number of times to send a request before giving up.
  let maxAttempts: Int
  /// The server that most recently returned a result.
  var leader: ServerID
  /// This client's ID, or nil if it isn't registered.
  var clientID: Int?
  /// The sequence number of the most recent command.
  var lastSequenceNumber = 0
  /// The sequence numbers of the commands in flight.
  var inFlight: Set<Int> = []

  public init(servers: [ServerID], network: any ClientTransport, maxAttempts: Int) {
    self.servers = servers
    self.network = network
    self.maxAttempts = maxAttempts
    leader = servers[0]
  }

  /// Sends a request and retries until it gets a result. Returns nil if the outcome is unknown.
  public func sendWithRetries(_ request: ClientRequest) async -> KeyValue.Response? {
    // TODO: 7.4 Find the leader and get a result, in at most `maxAttempts` attempts.
    todo("7.4 Retrying")
  }

  /// Executes an operation at most once. Returns nil if the outcome is unknown.
  public func execute(_ operation: KeyValue.Operation) async -> KeyValue.Response? {
    // TODO: 7.5 Send the operation within a session, so that no retry can apply it twice.
    todo("7.5 Sequence numbers")
  }
}
