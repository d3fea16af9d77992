internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Applies requests to the learner's state machine and to a model, and compares the responses.
struct SessionModel<Machine: SessionStateMachine> {
  /// What a client has sent, and what the servers should remember about it.
  struct Client {
    let id: Int
    var nextNumber: Int
    /// Every command so far. The network can deliver any of them, at any time.
    var sent: [SessionCommand] = []
    /// The commands whose calls haven't finished, oldest first.
    var awaited: [SessionCommand] = []
    var responses: [Int: KeyValue.Response] = [:]
    /// The highest `lowestInFlight` that has reached the log.
    var cutoff: Int = 1
    var lastUse: Int
    /// Whether the client's latest request was below the cutoff, which may or may not count as use.
    var isLastUseAmbiguous: Bool = false
    var isEvicted: Bool = false
  }

  let history: RandomHistory
  /// The step being graded. Cutoffs advance from step 7.2 on, and sessions are evicted in 7.3.
  let step: StepID
  let stage: SessionStage
  let limit: Int
  private let hasCutoffs: Bool
  /// The difference between a client's consecutive sequence numbers.
  var increment: Int = 1
  /// Whether there are too many requests to list. A failure then shows only the related ones.
  var isAbridged: Bool = false
  private var unlisted: [SessionExchange] = []
  var clients: [Client] = []
  private var machine: Machine
  /// A second server's state machine, which gets the same requests.
  private var replica: Machine?
  /// The indices of the clients that have a session.
  private(set) var sessions: [Int] = []
  private var requestCount: Int = 0
  /// An ID that the state machine hasn't assigned.
  private(set) var unassignedID: Int = 1
  private var ids: Set<Int> = []
  private var store: KeyValue.Store = KeyValue.Store()

  init(_ history: RandomHistory, step: StepID, stage: SessionStage, limit: Int) {
    (self.history, self.step, self.stage, self.limit) = (history, step, stage, limit)
    hasCutoffs = step != "7.1"
    machine = Machine(maxSessions: limit)
    if stage == .twoServers { replica = Machine(maxSessions: limit) }
    history.recordSetup("session limit", "\(limit)")
  }

  /// Registers a client, unless that would evict a session before step 7.3.
  mutating func register(firstNumber: Int = 1) throws {
    guard sessions.count < limit || step == "7.3" else { return }
    var evictedID: Int?
    while sessions.count == limit,
      let oldest = sessions.min(by: { clients[$0].lastUse < clients[$1].lastUse })
    {
      if clients[oldest].isLastUseAmbiguous {
        try deliver(makeCommand(.get(key: "x"), from: oldest), from: oldest)
      } else {
        clients[oldest].isEvicted = true
        sessions.removeAll { $0 == oldest }
        evictedID = clients[oldest].id
      }
    }
    let response = try apply(.register, evicting: evictedID)
    var id: Int?
    if case .registered(let new) = response, ids.insert(new).inserted { id = new }
    try history.expect(
      id != nil, .uniqueID, "A new client didn't get a fresh ID.", relatedFacts,
      expected: "an ID that hasn't been used", actual: response.shortDescription)
    unassignedID = max(unassignedID, (id ?? 0) &+ 1)
    sessions.append(clients.count)
    clients.append(Client(id: id ?? 0, nextNumber: firstNumber, lastUse: requestCount))
  }

  /// Starts a call, and returns its command without delivering it.
  mutating func makeCommand(_ operation: KeyValue.Operation, from index: Int) -> SessionCommand {
    let number = clients[index].nextNumber
    let command = SessionCommand(
      clientID: clients[index].id, sequenceNumber: number,
      lowestInFlight: hasCutoffs ? clients[index].awaited.first?.sequenceNumber ?? number : 1,
      operation)
    clients[index].nextNumber += increment
    clients[index].sent.append(command)
    clients[index].awaited.append(command)
    return command
  }

  /// Applies a command from the client at `index`, or from an unregistered client if that's nil.
  mutating func deliver(_ command: SessionCommand, from index: Int?) throws {
    if let index {
      // If a client gave up on a command that never arrived, it's safe to apply it or to reject it.
      let isUnapplied = clients[index].responses[command.sequenceNumber] == nil
      if command.sequenceNumber < clients[index].cutoff, stage == .cutoffs || isUnapplied { return }
      if stage == .eviction, clients[index].isEvicted { return }
    }
    let response = try apply(.command(command), remark: remark(on: command, from: index))
    func expect(
      _ expected: KeyValue.Response, _ property: RandomHistory.Property,
      _ summary: @autoclosure () -> String
    ) throws {
      try history.expect(
        response == expected, property, summary(), relatedFacts,
        expected: expected.shortDescription, actual: response.shortDescription)
    }
    guard let index, !clients[index].isEvicted else {
      let status = index == nil ? "never registered" : "should have been evicted"
      return try expect(
        .expired, index == nil ? .unknownClient : .evicted,
        "Client \(command.clientID) \(status), but the response to its command wasn't `expired`.")
    }
    clients[index].cutoff = max(clients[index].cutoff, command.lowestInFlight)
    clients[index].isLastUseAmbiguous = command.sequenceNumber < clients[index].cutoff
    // No client is waiting for this response, so any value is acceptable.
    if clients[index].isLastUseAmbiguous { return }
    clients[index].lastUse = requestCount
    let cached = clients[index].responses[command.sequenceNumber]
    var expected = cached ?? store.apply(command.operation)
    clients[index].responses[command.sequenceNumber] = expected
    // A get changes nothing, so it's fine to execute a duplicate get.
    if case .get = command.operation, response == store.apply(command.operation) {
      expected = response
    }
    if response == .expired, clients.count > limit {
      try expect(
        expected, .leastRecent,
        "Client \(command.clientID) should still have its session, but its command got `expired`.")
    } else if cached != nil {
      try expect(
        expected, stage.property,
        "The last command below is a retry, so it should get the same response as before.")
    } else {
      try expect(
        expected, stage.property,
        "The last command below is new, but its response doesn't match a correct store's."
          + (stage == .lateCopies ? " A late copy may have been applied again." : ""))
    }
  }

  private func remark(on command: SessionCommand, from index: Int?) -> String {
    guard let index, clients[index].responses[command.sequenceNumber] != nil else { return "" }
    return command.sequenceNumber < clients[index].cutoff ? " (late copy)" : " (duplicate)"
  }

  /// Passes a request to the learner's code and records it, so that no request can go unreported.
  private mutating func apply(
    _ request: ClientRequest, remark: String = "", evicting evictedID: Int? = nil
  ) throws -> KeyValue.Response {
    requestCount += 1
    let response: KeyValue.Response
    // A request also goes through `discardResponses`, which belongs to step 7.2.
    if !hasCutoffs, case .command(let command) = request {
      response = machine.apply(command)
    } else {
      response = machine.apply(request)
    }
    let exchange = SessionExchange(
      number: requestCount, request: request, response: response, remark: remark,
      evictedID: evictedID, showsCutoff: hasCutoffs)
    if isAbridged {
      unlisted.append(exchange)
      RunLog.narrate(exchange.fact.label, exchange.fact.value)
    } else {
      history.record(exchange.fact.value)
    }
    guard let other = replica?.apply(request) else { return response }
    try history.expect(
      other == response, .deterministic,
      "Two servers applied the same log, but responded differently to “\(request.command.text)”.",
      expected: "\(response.shortDescription) from both",
      actual: "\(other.shortDescription) from the second")
    return response
  }

  private var relatedFacts: [Fact] { isAbridged ? unlisted.relatedToLast.map(\.fact) : [] }
}

// MARK: - Stored values

extension SessionModel {
  /// Checks that the state machine's size is proportional to what it still needs.
  func verifyMemory() throws {
    let responseCount = sessions.reduce(0) { count, index in
      count + clients[index].responses.keys.count { $0 >= clients[index].cutoff }
    }
    // The margin allows for any representation, and for cleaning up only periodically.
    let maximum = 1_000 + 20 * (sessions.count + responseCount)
    let size = storedValues(in: machine).count
    try history.expect(
      size <= maximum, .memory.suspecting(step == "7.3" ? ["evictSession"] : []),
      "Your AtMostOnce keeps growing as it handles more requests.",
      [Fact("still needed", "sessions: \(sessions.count), responses: \(responseCount)")],
      expected: "at most \(maximum) stored values", actual: "\(size) stored values")
  }

  /// Checks that the second server, if there is one, stores the same values in any order.
  func verifyReplica() throws {
    guard let replica else { return }
    let pairs = zip(storedValues(in: machine).sorted(), storedValues(in: replica).sorted())
    guard let (first, second) = pairs.first(where: { $0 != $1 }) else { return }
    try history.expect(
      false, .deterministic, "Two servers applied the same log, but their states differ.",
      expected: "stored value \(first) in both", actual: "stored value \(second) in the second")
  }

  private func storedValues(in value: Any) -> [String] {
    let children = Mirror(reflecting: value).children
    return children.isEmpty ? ["\(value)"] : children.flatMap { storedValues(in: $0.value) }
  }
}
