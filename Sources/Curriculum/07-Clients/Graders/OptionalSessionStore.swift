package import Contracts
internal import Raft
internal import RaftTesting

extension ClientsChapter {
  /// A server for real connections, whose store is the learner's state machine.
  package static var server: any ReplicationChapter.Type {
    VariantNode<HostedSessionVariant<Self>>.self
  }
}

/// A right server for clients with sessions, and for those that have none.
struct HostedSessionVariant<State: ClientsChapter>: ModelVariant {
  typealias Store = OptionalSessionStore<State.Machine>

  /// Sends a command at once, and not with the next heartbeat.
  func propose(_ command: Command, on server: inout ModelServer) -> Proposal {
    let proposal = server.propose(command)
    if case .accepted = proposal { server.heartbeatTimer = .fired }
    return proposal
  }
}

/// A state machine with sessions that also takes operations without a client and a number, such as
/// those of `redis-cli`.
///
/// All of these together are the commands of one more client, and each has a number of its own. So
/// it is carried out as often as it stands in the log.
struct OptionalSessionStore<Machine: SessionMachine>: StateMachine {
  private var machine = Machine()
  /// The number of that client.
  private var client: Int?
  private var sequenceNumber = 0

  mutating func apply(_ command: Command) -> KeyValue.Answer {
    if let request = ClientRequest(command) { return machine.apply(request) }
    return KeyValue.Operation(command).map { apply($0) } ?? .notUnderstood
  }

  mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Answer {
    if let client, let answer = execute(operation, as: client) { return answer }
    // It is new, or the machine has forgotten it meanwhile.
    guard case .registered(let new) = machine.apply(.register) else { return .notUnderstood }
    client = new
    return execute(operation, as: new) ?? .expired
  }

  /// Nil where the machine does not know the client.
  private mutating func execute(
    _ operation: KeyValue.Operation, as client: Int
  ) -> KeyValue.Answer? {
    sequenceNumber += 1
    let command = NumberedCommand(
      client: client, number: sequenceNumber, firstAwaited: sequenceNumber, operation)
    let answer = machine.apply(.command(command))
    return answer == .expired ? nil : answer
  }
}
