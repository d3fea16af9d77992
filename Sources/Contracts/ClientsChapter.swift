public import Raft

/// What chapter 7 asks of your `State`: a client that may ask again, since the servers carry out
/// each of its commands at most once.
public protocol ClientsChapter: Actor {
  /// What every server does with the commands in its log: your `AtMostOnce`.
  associatedtype Machine: SessionMachine

  /// - Parameter attempts: how often it asks before it gives up.
  init(servers: [ServerID], network: any ClientNetwork, attempts: Int)

  /// 7.4: asks the servers until one of them has an answer.
  ///
  /// - Returns: nil where it is unknown what became of the request.
  func ask(_ request: ClientRequest) async -> KeyValue.Answer?

  /// 7.5: has an operation carried out at most once. Several calls may be under way.
  ///
  /// - Returns: nil where it is unknown what became of the operation.
  func call(_ operation: KeyValue.Operation) async -> KeyValue.Answer?
}

/// A state machine that knows its clients, and what it has answered them. It is the same on every
/// server, since it changes by what stands in the log, and by nothing else.
public protocol SessionMachine: StateMachine {
  /// - Parameter most: how many clients it remembers.
  init(most: Int)

  /// 7.1: gives a new client a number, which no client before it has had.
  mutating func register() -> Int

  /// 7.1: carries out a command, unless it has done so before, and answers it.
  mutating func apply(_ command: NumberedCommand) -> KeyValue.Answer

  /// Does what a client has asked for. Each request in the log comes here.
  mutating func apply(_ request: ClientRequest) -> KeyValue.Answer
}

/// An operation with the name of its client and a number. If it is sent again, it is the same.
public struct NumberedCommand: Hashable, Codable, Sendable {
  /// The number that the client got when it registered.
  public let client: Int
  /// The client's first command has the number 1, the next one 2, and so on.
  public let number: Int
  /// The client awaits no answer to any command below this number.
  public let firstAwaited: Int
  public let operation: KeyValue.Operation

  public init(
    client: Int, number: Int, firstAwaited: Int, _ operation: KeyValue.Operation
  ) {
    self.client = client
    self.number = number
    self.firstAwaited = firstAwaited
    self.operation = operation
  }
}

/// What a client may ask of the servers.
public enum ClientRequest: Hashable, Codable, Sendable {
  /// Asks for a number of its own.
  case register
  case command(NumberedCommand)
}

/// The way from a client to the servers. It may lose requests and answers.
public protocol ClientNetwork: Sendable {
  /// Hands a request to a server, and waits for what it says.
  ///
  /// - Throws: `Unreachable` if nothing came in time: the server may have the request, or not.
  ///   `CancellationError` when the calling task is cancelled.
  func send(_ request: ClientRequest, to server: ServerID) async throws -> Outcome

  /// Waits a moment.
  ///
  /// - Throws: `CancellationError` when the calling task is cancelled.
  func pause() async throws
}

// MARK: - In a log

extension ClientRequest {
  /// The request as it stands in a log: "register", or "once 3 8 6 put colour blue" for client 3,
  /// number 8, with 6 as the first that is awaited.
  public var command: Command {
    switch self {
    case .register: Command("register")
    case .command(let command):
      Command(
        "once \(command.client) \(command.number) \(command.firstAwaited) "
          + command.operation.command.text)
    }
  }

  /// The request that a command stands for, or nil if it is none.
  public init?(_ command: Command) {
    // Every command comes here. To split a long value into words would take most of a server's
    // time.
    guard command == "register" || command.text.hasPrefix("once ") else { return nil }
    let words = command.text.split(separator: " ", maxSplits: 4, omittingEmptySubsequences: false)
    if words == ["register"] {
      self = .register
    } else if words.count == 5, words[0] == "once", let client = Int(words[1]),
      let number = Int(words[2]), let first = Int(words[3]),
      let operation = KeyValue.Operation(Command(String(words[4])))
    {
      self = .command(
        NumberedCommand(client: client, number: number, firstAwaited: first, operation))
    } else {
      return nil
    }
  }
}

extension SessionMachine {
  public init() { self.init(most: 1_000) }

  public mutating func apply(_ command: Command) -> KeyValue.Answer {
    ClientRequest(command).map { apply($0) } ?? .notUnderstood
  }

  /// An operation without a client and a number is none that could be recognized.
  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Answer { .notUnderstood }
}
