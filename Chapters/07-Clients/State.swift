import Contracts
import Raft

/// Chapter 7, on every server: a state machine around another one. It carries out each command of a
/// client at most once.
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
    todo("7.1 Deduplicating commands")
  }

  /// Carries out a command, unless it has done so before, and answers it.
  public mutating func apply(_ command: NumberedCommand) -> KeyValue.Answer {
    todo("7.1 Deduplicating commands")
  }

  /// Forgets the answers to a client's commands below a number: it awaits none of them.
  mutating func forgetAnswers(of client: Int, before number: Int) {
    todo("7.2 Discarding responses")
  }

  /// Forgets the client whose last request is the longest ago.
  mutating func forgetClient() {
    todo("7.3 Evicting sessions")
  }
}

/// Chapter 7, on the other side: a client that asks until it has an answer.
public actor State: ClientsChapter {
  public typealias Machine = AtMostOnce<KeyValue.Store>

  let servers: [ServerID]
  let network: any ClientNetwork
  /// How often it asks before it gives up.
  let attempts: Int
  /// The server that has answered last.
  var leader: ServerID
  /// The number that it got when it registered; nil as long as it has none.
  var client: Int?
  /// The number of its last command.
  var number = 0
  /// The commands whose answers it awaits.
  var awaited: Set<Int> = []

  public init(servers: [ServerID], network: any ClientNetwork, attempts: Int) {
    self.servers = servers
    self.network = network
    self.attempts = attempts
    leader = servers[0]
  }

  /// Asks the servers until one of them has an answer. Nil where it is unknown what became of the
  /// request.
  public func ask(_ request: ClientRequest) async -> KeyValue.Answer? {
    todo("7.4 Retrying")
  }

  /// Has an operation carried out at most once. Nil where it is unknown what became of it.
  public func call(_ operation: KeyValue.Operation) async -> KeyValue.Answer? {
    todo("7.5 Sequence numbers")
  }
}
