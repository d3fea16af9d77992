package import Contracts
internal import Raft
internal import RaftTesting

extension ClientsContract {
  /// The server type that handles real connections. Its store is the learner's state machine.
  package static var server: any ReplicationContract.Type {
    VariantNode<HostedSessionVariant<Self>>.self
  }
}

/// A correct server that serves clients with or without sessions.
struct HostedSessionVariant<State: ClientsContract>: ModelVariant {
  typealias Store = OptionalSessionStore<State.Machine>

  /// Replicates a command immediately instead of waiting for the next heartbeat.
  func propose(_ command: Command, on server: inout ModelServer) -> ProposalResult {
    let proposal = server.propose(command)
    if case .accepted = proposal { server.heartbeatTimer = .fired }
    return proposal
  }
}

/// A session state machine that also accepts operations from sessionless clients like `redis-cli`.
///
/// These operations share one internal session. Each gets a new sequence number, so they aren't
/// deduplicated.
struct OptionalSessionStore<Machine: SessionStateMachine>: StateMachine {
  private var machine = Machine()
  /// The client ID of the internal session.
  private var client: Int?
  private var sequenceNumber = 0

  mutating func apply(_ command: Command) -> KeyValue.Response {
    if let request = ClientRequest(command) { return machine.apply(request) }
    return KeyValue.Operation(command).map { apply($0) } ?? .notUnderstood
  }

  mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Response {
    if let client, let answer = execute(operation, clientID: client) { return answer }
    // The internal session doesn't exist yet, or it has been evicted.
    guard case .registered(let id) = machine.apply(.register) else { return .notUnderstood }
    client = id
    return execute(operation, clientID: id) ?? .expired
  }

  /// Applies an operation in the given session, or returns nil if that session has expired.
  private mutating func execute(_ operation: KeyValue.Operation, clientID client: Int) -> KeyValue
    .Response?
  {
    sequenceNumber += 1
    let command = SessionCommand(
      clientID: client, sequenceNumber: sequenceNumber, lowestInFlight: sequenceNumber, operation)
    let answer = machine.apply(.command(command))
    return answer == .expired ? nil : answer
  }
}
