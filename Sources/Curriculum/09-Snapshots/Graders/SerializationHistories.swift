internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 9.1: a store that's restored at random points must behave like one that never is.
extension SnapshotsChecks {
  static var serialization: Check {
    .randomHistories(
      step: "9.1", "A store can be serialized and restored at any point, any number of times.",
      call: "Store(serialized: store.serialize())", count: 80, length: 30,
      properties: [.values, .answers, .clients, .eviction, .sessions, .notAStore]
    ) { history in
      var stores = StorePair<State.Store>(history)
      try await stores.run()
    }
  }

  /// Histories that start with a full session table. Registering is slow then, so there are few.
  static var fullTableSerialization: Check {
    .randomHistories(
      step: "9.1", "A store can be serialized and restored before and after it evicts sessions.",
      call: "Store(serialized: store.serialize())", count: 2, length: 12
    ) { history in
      var stores = StorePair<State.Store>(history, startsFull: true)
      try await stores.run()
    }
  }
}

/// Two stores that apply the same commands. Only one of them is ever serialized and restored.
private struct StorePair<Store: SnapshottableStateMachine> {
  private enum Event: CaseIterable {
    case register, command, retry, plainOperation, restore, damage
  }

  private struct Client {
    let id: Int
    var nextNumber: Int = 1
    var lowestInFlight: Int = 1
  }

  private static var maxSessions: Int { 1_000 }

  /// Strings that look like separators, escapes, counts, or encoded responses.
  private static var awkwardStrings: [String] {
    [
      "", " ", " a ", "a b", "\n", "\r\n", "\t", "\0", "%", "%20", "\\", "\"", ",", ":", "=", "|",
      ";", "0", "-1", "007", "nil", "done", "value", "value a", "expired", "v2", "A", "\u{301}",
      "鍵", "👩‍👩‍👧", String(repeating: "k", count: 128), String(repeating: "é", count: 200),
    ]
  }

  private let history: RandomHistory
  private var original: Store = Store(), restored: Store = Store()
  private var clients: [Client] = []
  private var sentCommands: [SessionCommand] = []
  private let keys: [String], values: [String], events: [Event]
  private let testsEviction: Bool, isCrowded: Bool
  private let startsFull: Bool
  /// The property to blame from now on, whatever the command.
  private var suspect: RandomHistory.Property?

  init(_ history: RandomHistory, startsFull: Bool = false) {
    var setup = history.setup
    self.history = history
    self.startsFull = startsFull
    keys = ["x"] + (0..<setup.int(in: 0...3)).map { _ in setup.pick(from: Self.awkwardStrings) }
    values = ["1"] + (0..<3).map { _ in setup.pick(from: Self.awkwardStrings) }
    events =
      setup.weighted(Event.allCases, by: 0, 1, 3) + [.register, .command, .command, .restore]
    testsEviction = setup.oneIn(8) && !startsFull
    isCrowded = setup.oneIn(30) && !startsFull
  }

  mutating func run() async throws {
    if isCrowded { try addCrowd() }
    if startsFull { try await fillSessionTable() }
    for var rng in history.events {
      // A large store is slow to restore, and a long job would be mistaken for an infinite loop.
      await Simulation.takeTurns()
      switch rng.pick(from: events) {
      case .command where !clients.isEmpty: try sendCommand(using: &rng)
      case .retry where !sentCommands.isEmpty: try retry(rng.pick(from: sentCommands))
      case .plainOperation:
        let operation = randomOperation(using: &rng)
        history.record("the store applies `\(operation.shortDescription)`")
        try apply(operation.command, .values, "`\(operation.shortDescription)`")
      case .restore: try restore()
      case .damage: try decodeCorrupt(using: &rng)
      default:
        guard case .registered(let id) = try register() else { continue }
        history.record("client \(id) registers")
        clients.append(Client(id: id))
      }
    }
    var setup = history.setup
    for key in keys {
      let read = KeyValue.Operation.get(key: key)
      try apply(read.command, .values, "`\(read.shortDescription)`")
    }
    if testsEviction, clients.count > 1 {
      // Evict some of the clients. Their next commands reveal which ones.
      let count = Self.maxSessions - setup.int(in: 1...clients.count - 1)
      history.record("\(count) more clients register, which evicts the least recently used")
      for _ in 1...count { try register() }
      suspect = .eviction
    }
    for command in setup.oneIn(3) ? sentCommands : sentCommands.reversed() {
      try apply(command, as: "a retry of ")
    }
    for client in clients {
      let read = SessionCommand(
        clientID: client.id, sequenceNumber: client.nextNumber, lowestInFlight: client.nextNumber,
        .get(key: "x"))
      try apply(read, as: "")
    }
    try register()
    if isCrowded { try await addKeys(2 * Self.maxSessions) }
  }

  /// Restores the store when its session table is exactly full, and again after evictions.
  private mutating func fillSessionTable() async throws {
    for count in [Self.maxSessions, 2] {
      history.record("\(count) clients register")
      for number in 1...count {
        guard case .registered(let id) = try register() else { continue }
        // Follow the oldest clients, which are the next to be evicted, and the newest.
        if number <= 5 || number == count { clients.append(Client(id: id)) }
      }
      await Simulation.takeTurns()
      try restore()
    }
  }

  /// Breaks a format that limits the number of keys. Only the sessions have a limit.
  private mutating func addKeys(_ count: Int) async throws {
    history.record("\(count) more keys are stored")
    suspect = .values
    for key in 1...count {
      try apply(KeyValue.Operation.put(key: "n\(key)", value: "1").command, .values, "a put")
    }
    await Simulation.takeTurns()
    try restore()
    for key in 1...count {
      try apply(KeyValue.Operation.get(key: "n\(key)").command, .values, "`get n\(key)`")
    }
  }

  /// Breaks a format that stores counts in a UInt8 or lengths in a UInt16.
  private mutating func addCrowd() throws {
    history.record("300 clients register and store a value each, one of them 70,000 bytes long")
    for number in 1...300 {
      guard case .registered(let id) = try register() else { continue }
      let value = String(repeating: "v", count: number == 7 ? 70_000 : number)
      let operations: [KeyValue.Operation] = [
        .put(key: "k\(id)", value: value), .get(key: "k\(id)"),
      ]
      let command = SessionCommand(
        clientID: id, sequenceNumber: 1, lowestInFlight: 1, operations[0])
      try apply(command, as: "")
      // A client's next command reads its value back.
      sentCommands += [
        command, SessionCommand(clientID: id, sequenceNumber: 2, lowestInFlight: 1, operations[1]),
      ]
    }
  }

  /// Verifies that the store rejects bytes that no store could have written.
  private func decodeCorrupt(using rng: inout SeededGenerator) throws {
    var inputs = [
      ([UInt8](repeating: 0xFF, count: 50), "fifty 0xFF bytes"),
      (encodeStrings(["these", "are", "words"]), "three arbitrary strings"),
    ]
    if !Store().serialize().isEmpty { inputs.append(([], "an empty array")) }
    // The rest applies only to a format that uses one string per key, value and response.
    var store = Store()
    _ = store.apply(.put(key: "k", value: "v"))
    if let strings = try? decodeStrings(store.serialize()), strings.suffix(2) == ["k", "v"] {
      inputs.append((encodeStrings(strings.dropLast()), "contents whose last key has no value"))
    }
    let done = KeyValue.Response.done.text
    if let strings = try? decodeStrings(original.serialize()), strings.contains(done),
      !(keys + values).contains(done)
    {
      let changed = strings.map { $0 == done ? "nonsense" : $0 }
      inputs.append((encodeStrings(changed), "contents with the response “nonsense”"))
    }
    let (contents, name) = rng.pick(from: inputs)
    try history.expect(
      (try? Store(serialized: contents)) == nil, .notAStore,
      "`init(serialized:)` accepted \(name).",
      expected: "throws", actual: "returned a store")
  }

  private mutating func restore() throws {
    history.record("the store is serialized and restored")
    do { restored = try Store(serialized: restored.serialize()) } catch {
      try history.expect(
        false, .decodes, "The store couldn't decode its own serialized bytes.",
        expected: "`init(serialized:)` returns a store",
        actual: "`init(serialized:)` throws \(error)")
    }
  }

  @discardableResult
  private mutating func register() throws -> KeyValue.Response {
    try apply(ClientRequest.register.command, .clients, "a registration")
  }

  private mutating func sendCommand(using rng: inout SeededGenerator) throws {
    let index = rng.nextIndex(below: clients.count)
    var client = clients[index]
    // A client may have several commands in flight, and may have given up on many others.
    if rng.oneIn(12) { client.nextNumber += rng.pick(8, 255, 65_536) }
    let oldest = max(client.lowestInFlight, client.nextNumber - 16)
    client.lowestInFlight = rng.pick(oldest, rng.int(in: oldest...client.nextNumber))
    let command = SessionCommand(
      clientID: client.id, sequenceNumber: client.nextNumber, lowestInFlight: client.lowestInFlight,
      randomOperation(using: &rng))
    client.nextNumber += 1
    clients[index] = client
    sentCommands.append(command)
    // A delayed command arrives only as a retry, after later ones.
    if rng.oneIn(6) { return }
    history.record("the store applies \(command.narration)")
    try apply(command, as: "")
  }

  private mutating func retry(_ command: SessionCommand) throws {
    history.record("a retry arrives for \(command.narration)")
    try apply(command, as: "a retry of ")
  }

  private func randomOperation(using rng: inout SeededGenerator) -> KeyValue.Operation {
    let (key, value) = (rng.pick(from: keys), rng.pick(from: values))
    return rng.pick(
      .put(key: key, value: value), .put(key: key, value: value), .get(key: key), .delete(key: key),
      .compareAndSet(key: key, expected: rng.pick(nil, rng.pick(from: values)), value: value))
  }

  private mutating func apply(_ command: SessionCommand, as prefix: String) throws {
    let isLatest =
      sentCommands.last { $0.clientID == command.clientID }?.sequenceNumber
      == command.sequenceNumber
    try apply(
      ClientRequest.command(command).command, isLatest ? .answers : .sessions,
      prefix + command.narration)
  }

  @discardableResult
  private mutating func apply(
    _ command: Command, _ property: RandomHistory.Property, _ description: @autoclosure () -> String
  ) throws -> KeyValue.Response {
    let (expected, actual) = (original.apply(command), restored.apply(command))
    try history.expect(
      suspect ?? (actual == .expired ? .answers : property),
      "The original and restored stores disagree on \(description()).",
      equal: ComparedValue(
        "response", expected: expected, actual: actual, describe: \.shortDescription))
    return expected
  }
}

extension SessionCommand {
  fileprivate var narration: String {
    "client \(clientID)'s command \(sequenceNumber), `\(operation.shortDescription)`, with "
      + "lowestInFlight \(lowestInFlight)"
  }
}

extension RandomHistory.Property {
  fileprivate static let values: Self = Self(
    "Every key and value survives serialization.", section: "§7", ids: ["9.1.values"],
    in: "serialize", "init")
  fileprivate static let answers: Self = Self(
    "A snapshot includes the cached responses, so a retry gets its original response.",
    section: "§7", ids: ["9.1.responses"], in: "serialize", "init")
  fileprivate static let clients: Self = Self(
    "A restored store never reuses a client ID.", section: "§7", ids: ["9.1.client-ids"],
    in: "serialize", "init")
  fileprivate static let eviction: Self = Self(
    "The restored store evicts the same sessions as the original.", section: "§7",
    ids: ["9.1.eviction"], in: "serialize", "init")
  fileprivate static let sessions: Self = Self(
    "A restored store behaves like the original after any history.", section: "§7",
    ids: ["9.1.round-trip"], in: "serialize", "init")
  fileprivate static let notAStore: Self = Self(
    "`init(serialized:)` throws if the bytes aren't a valid store.", section: "§7",
    ids: ["9.1.invalid-data"], in: "serialize", "init")
  fileprivate static let decodes: Self = Self(
    "A store can decode its own serialized bytes.", section: "§7", in: "serialize", "init")
}
