import Contracts
import Raft

/// The client sessions from the solution to chapter 7. `carry 9` replaces them with your own.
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

  /// Gives a new client a number, which no client before it has had.
  public mutating func register() -> Int {
    registered += 1
    sessions[registered] = Session(lastRequest: requests)
    return registered
  }

  /// Carries out a command, unless it has done so before, and answers it.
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

  /// Forgets the answers to a client's commands below a number: it awaits none of them.
  mutating func forgetAnswers(of client: Int, before number: Int) {
    guard let session = sessions[client], number > session.firstAwaited else { return }
    sessions[client]?.firstAwaited = number
    sessions[client]?.answers = session.answers.filter { $0.key >= number }
  }

  /// Forgets the client whose last request is the longest ago.
  mutating func forgetClient() {
    let oldest = sessions.min { $0.value.lastRequest < $1.value.lastRequest }
    if let oldest { sessions[oldest.key] = nil }
  }
}
