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
    lastClientID += 1
    sessions[lastClientID] = Session(lastUsed: requestCount)
    return lastClientID
  }

  /// Applies a command and returns its response. A duplicate gets the cached response instead.
  public mutating func apply(_ command: SessionCommand) -> KeyValue.Response {
    guard let session = sessions[command.clientID], command.sequenceNumber >= session.lowestInFlight
    else {
      return .expired
    }
    sessions[command.clientID]?.lastUsed = requestCount
    if let response = session.responses[command.sequenceNumber] { return response }
    let response = store.apply(command.operation)
    sessions[command.clientID]?.responses[command.sequenceNumber] = response
    return response
  }

  /// Discards a client's cached responses for all sequence numbers below `cutoff`.
  mutating func discardResponses(of clientID: Int, before cutoff: Int) {
    guard let session = sessions[clientID], cutoff > session.lowestInFlight else { return }
    sessions[clientID]?.lowestInFlight = cutoff
    sessions[clientID]?.responses = session.responses.filter { $0.key >= cutoff }
  }

  /// Evicts the least recently used session.
  mutating func evictSession() {
    let oldest = sessions.min { $0.value.lastUsed < $1.value.lastUsed }
    if let oldest { sessions[oldest.key] = nil }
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
    var server = leader
    var serverIndex = servers.firstIndex(of: leader) ?? 0
    for _ in 1...maxAttempts {
      let outcome = try? await network.send(request, to: server)
      if case .applied(let response) = outcome {
        leader = server
        return response
      }
      if case .refused(let leaderHint?) = outcome {
        server = leaderHint
      } else {
        serverIndex += 1
        server = servers[serverIndex % servers.count]
      }
      // Backing off throws only if the task was canceled.
      guard (try? await network.backOff()) != nil else { return nil }
    }
    return nil
  }

  /// Executes an operation at most once. Returns nil if the outcome is unknown.
  public func execute(_ operation: KeyValue.Operation) async -> KeyValue.Response? {
    if clientID == nil, case .registered(let newID) = await sendWithRetries(.register) {
      clientID = newID
    }
    guard let clientID else { return nil }
    lastSequenceNumber += 1
    let sequenceNumber = lastSequenceNumber
    inFlight.insert(sequenceNumber)
    defer { inFlight.remove(sequenceNumber) }
    let command = SessionCommand(
      clientID: clientID, sequenceNumber: sequenceNumber,
      lowestInFlight: inFlight.min() ?? sequenceNumber, operation)
    let response = await sendWithRetries(.command(command))
    guard response == .expired else { return response }
    // The command may have been applied before the session expired, so it can't be sent again.
    self.clientID = nil
    return nil
  }
}
