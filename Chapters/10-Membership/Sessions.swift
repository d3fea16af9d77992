import Contracts
import Raft

/// The client sessions from the solution to chapter 7. `carry 10` replaces them with your own.
public struct AtMostOnce<Store: StateMachine>: SessionMachine {
  var store = Store()
  /// What it remembers of each client, by the client's number.
  var sessions: [Int: Session] = [:]
  /// How many clients it remembers at most.
  let most: Int
  /// How many clients have registered, with those that are forgotten.
  var registered = 0
  /// How many requests have come to it through the log.
  var requests = 0

  struct Session {
    /// The answers that the client may ask for again, by the numbers of its commands.
    var answers: [Int: KeyValue.Answer] = [:]
    /// The client awaits no answer to any command below this number.
    var firstAwaited = 1
    /// What `requests` was when the client was last heard of.
    var lastRequest = 0
  }

  public init(most: Int) { self.most = most }

  /// Does what a client has asked for. Each request in the log comes here.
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
