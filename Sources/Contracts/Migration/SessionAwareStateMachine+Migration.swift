internal import Raft

// Learners design the store and its snapshots, so these methods use only what a client can send.
extension SessionAwareStateMachine {
  /// Fills an empty store from a snapshot in the first format.
  package mutating func restore(_ snapshot: FirstFormatSnapshot) {
    let sessions: [Int: SessionRow] = SessionRow.sessions(
      in: snapshot.rows, registered: snapshot.lastClientID)
    var survivors: [Int] = []
    for clientID in stride(from: 1, through: snapshot.lastClientID, by: 1) {
      _ = apply(ClientRequest.register)
      if sessions[clientID] != nil {
        survivors.append(clientID)
      } else {
        // This client had been evicted, so it has to go before any that hadn't.
        for survivor in survivors { touch(survivor) }
      }
    }
    for (clientID, session) in sessions.sorted(by: { $0.value.lastRequest < $1.value.lastRequest })
    {
      for (number, response) in session.answers.sorted(by: { $0.key < $1.key }) {
        cache(response, of: clientID, number: number, lowestInFlight: session.firstAwaited)
      }
      touch(clientID, lowestInFlight: session.firstAwaited)
    }
    for (key, value) in snapshot.values { _ = apply(.put(key: key, value: value)) }
  }

  mutating func apply(marked command: MarkedCommand) -> KeyValue.Response {
    switch command {
    case .once(let once):
      let response: KeyValue.Response = apply(once.operation)
      let number: Int = once.sequenceNumber
      cache(response, of: once.clientID, number: number, lowestInFlight: number)
      // A converted snapshot has its sessions in the order of their IDs, so restore that order.
      for clientID in (0...registeredCount).suffix(SessionRow.maxCount)
      where clientID > once.clientID {
        touch(clientID)
      }
      return response
    case .register(let row):
      let response: KeyValue.Response = apply(ClientRequest.register)
      cache(row.answer, of: registeredCount, number: row.number, lowestInFlight: row.number)
      return response
    }
  }

  /// Makes a session the most recently used.
  ///
  /// A retry would do that, but a client that has only registered has nothing to retry. So this
  /// sends a read, with a sequence number that no client reaches.
  private mutating func touch(_ clientID: Int, lowestInFlight: Int = 1) {
    let read = SessionCommand(
      clientID: clientID, sequenceNumber: 1 << 62, lowestInFlight: lowestInFlight, .get(key: ""))
    _ = apply(ClientRequest.command(read))
  }

  /// Gives a session a response, by sending a command that earns it and then undoing the command.
  private mutating func cache(
    _ response: KeyValue.Response, of clientID: Int, number: Int, lowestInFlight: Int
  ) {
    let key: String = ""
    guard case .value(let saved) = apply(.get(key: key)) else { return }
    let operation: KeyValue.Operation
    switch response {
    case .value(let value):
      setValue(value, of: key)
      operation = .get(key: key)
    case .deleted(let hadValue):
      setValue(hadValue ? "" : nil, of: key)
      operation = .delete(key: key)
    case .swapped(let isSwapped):
      setValue(isSwapped ? "" : nil, of: key)
      operation = .compareAndSet(key: key, expected: "", value: "")
    // Of these, only `done` is ever the response to an operation.
    case .done, .notUnderstood, .registered, .expired:
      operation = .put(key: key, value: "")
    }
    let command = SessionCommand(
      clientID: clientID, sequenceNumber: number, lowestInFlight: lowestInFlight, operation)
    _ = apply(ClientRequest.command(command))
    setValue(saved, of: key)
  }

  private mutating func setValue(_ value: String?, of key: String) {
    if let value { _ = apply(.put(key: key, value: value)) } else { _ = apply(.delete(key: key)) }
  }
}

extension StateMachine {
  /// The number of clients that have ever registered.
  package var registeredCount: Int {
    var store: Self = self
    guard case .registered(let id) = store.apply(ClientRequest.register.command) else { return 0 }
    return max(0, id - 1)
  }
}
