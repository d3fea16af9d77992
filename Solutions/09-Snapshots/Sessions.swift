import Contracts
import Raft

/// The client sessions from the solution to chapter 7. `carry 9` replaces them with your own.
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
    registered += 1
    sessions[registered] = Session(lastRequest: requests)
    return registered
  }

  /// Applies a command and returns its response. A duplicate gets the cached response instead.
  public mutating func apply(_ command: NumberedCommand) -> KeyValue.Answer {
    guard let session = sessions[command.client], command.number >= session.firstAwaited else {
      return .expired
    }
    sessions[command.client]?.lastRequest = requests
    if let answer = session.answers[command.number] { return answer }
    let answer = store.apply(command.operation)
    sessions[command.client]?.answers[command.number] = answer
    return answer
  }

  /// Discards a client's cached responses for all sequence numbers below `number`.
  mutating func forgetAnswers(of client: Int, before number: Int) {
    guard let session = sessions[client], number > session.firstAwaited else { return }
    sessions[client]?.firstAwaited = number
    sessions[client]?.answers = session.answers.filter { $0.key >= number }
  }

  /// Evicts the least recently used session.
  mutating func forgetClient() {
    let oldest = sessions.min { $0.value.lastRequest < $1.value.lastRequest }
    if let oldest { sessions[oldest.key] = nil }
  }
}
