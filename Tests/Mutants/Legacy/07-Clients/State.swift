import Contracts
import Raft

/// Chapter 7, server side: a state machine wrapper that deduplicates commands, so that each command
/// is applied at most once.
public struct AtMostOnce<Store: StateMachine>: SessionMachine {
  var store = Store()
  /// The session of each client, keyed by client ID.
  var sessions: [Int: Session] = [:]
  /// The maximum number of sessions to keep.
  let most: Int
  /// The number of clients that have ever registered, including evicted clients.
  var registered = 0
  /// The number of requests applied from the log so far.
  var requests = 0

  struct Session {
    /// Cached responses for commands that the client may retry, keyed by sequence number.
    var answers: [Int: KeyValue.Answer] = [:]
    /// The lowest sequence number for which the client may still need a response.
    var firstAwaited = 1
    /// The value of `requests` at this client's most recent request.
    var lastRequest = 0
  }

  public init(most: Int) { self.most = most }

  /// Applies a client request. Every request in the log goes through this method.
  public mutating func apply(_ request: ClientRequest) -> KeyValue.Answer {
    requests += 1
    switch request {
    case .register:
      if sessions.count == most { forgetClient() }
      return .registered(register())
    case .command(let command):
      forgetAnswers(of: command.client, before: command.firstAwaited)
      return apply(command)
    }
  }

  /// Opens a session for a new client and returns an ID that has never been used before.
  public mutating func register() -> Int {
    // BEGIN 7.1 Deduplicating commands
    registered += 1
    sessions[registered] = Session(lastRequest: requests)
    return registered
    // END 7.1
  }

  /// Applies a command and returns its response. A duplicate gets the cached response instead.
  public mutating func apply(_ command: NumberedCommand) -> KeyValue.Answer {
    // BEGIN 7.1 Deduplicating commands
    guard let session = sessions[command.client], command.number >= session.firstAwaited else {
      return .expired
    }
    sessions[command.client]?.lastRequest = requests
    if let answer = session.answers[command.number] { return answer }
    let answer = store.apply(command.operation)
    sessions[command.client]?.answers[command.number] = answer
    return answer
    // END 7.1
  }

  /// Discards a client's cached responses for all sequence numbers below `number`.
  mutating func forgetAnswers(of client: Int, before number: Int) {
    // BEGIN 7.2 Discarding responses
    guard let session = sessions[client], number > session.firstAwaited else { return }
    sessions[client]?.firstAwaited = number
    sessions[client]?.answers = session.answers.filter { $0.key >= number }
    // END 7.2
  }

  /// Evicts the least recently used session.
  mutating func forgetClient() {
    // BEGIN 7.3 Evicting sessions
    let oldest = sessions.min { $0.value.lastRequest < $1.value.lastRequest }
    if let oldest { sessions[oldest.key] = nil }
    // END 7.3
  }
}

/// Chapter 7, client side: a client that finds the leader and retries until it gets a response.
public actor State: ClientsChapter {
  public typealias Machine = AtMostOnce<KeyValue.Store>

  let servers: [ServerID]
  let network: any ClientNetwork
  /// The maximum number of times to send a request before giving up.
  let attempts: Int
  /// The server that most recently returned a result.
  var leader: ServerID
  /// This client's ID, or nil if it isn't registered.
  var client: Int?
  /// The sequence number of the most recent command.
  var number = 0
  /// The sequence numbers of the commands in flight.
  var awaited: Set<Int> = []

  public init(servers: [ServerID], network: any ClientNetwork, attempts: Int) {
    self.servers = servers
    self.network = network
    self.attempts = attempts
    leader = servers[0]
  }

  /// Sends a request and retries until it gets a result. Returns nil if the outcome is unknown.
  public func ask(_ request: ClientRequest) async -> KeyValue.Answer? {
    // BEGIN 7.4 Retrying
    var server = leader
    var turn = servers.firstIndex(of: leader) ?? 0
    for _ in 1...attempts {
      let outcome = try? await network.send(request, to: server)
      if case .applied(let answer) = outcome {
        leader = server
        return answer
      }
      if case .refused(let other?) = outcome {
        server = other
      } else {
        turn += 1
        server = servers[turn % servers.count]
      }
      // The pause throws only if the task was canceled.
      guard (try? await network.pause()) != nil else { return nil }
    }
    return nil
    // END 7.4
  }

  /// Executes an operation at most once. Returns nil if the outcome is unknown.
  public func call(_ operation: KeyValue.Operation) async -> KeyValue.Answer? {
    // BEGIN 7.5 Sequence numbers
    if client == nil, case .registered(let new) = await ask(.register) { client = new }
    guard let client else { return nil }
    number += 1
    let own = number
    awaited.insert(own)
    defer { awaited.remove(own) }
    let command = NumberedCommand(
      client: client, number: own, firstAwaited: awaited.min() ?? own, operation)
    let answer = await ask(.command(command))
    guard answer == .expired else { return answer }
    self.client = nil
    return nil
    // END 7.5
  }
}
