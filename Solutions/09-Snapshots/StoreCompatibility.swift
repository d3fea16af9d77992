@_spi(Placeholders) import Contracts
import Raft

// You don't need to read this file. It keeps stores and data from earlier releases working.
// If it stops compiling because you've redesigned the store or its sessions, delete it.

// MARK: - Both editions' names for Sessions.swift

protocol MachineNames {
  var maxSessions: Int { get }
  var most: Int { get }
  var lastClientID: Int { get set }
  var registered: Int { get set }
  var requestCount: Int { get set }
  var requests: Int { get set }
}

extension AtMostOnce: MachineNames {}

extension MachineNames {
  var most: Int { maxSessions }
  var registered: Int {
    get { lastClientID }
    _modify { yield &lastClientID }
  }
  var requests: Int {
    get { requestCount }
    _modify { yield &requestCount }
  }
}

extension MachineNames where Self: SessionStateMachine {
  init(most: Int) { self.init(maxSessions: most) }
}

// Only a legacy machine gets defaults for the current names, so a typo is still a compile error.
extension MachineNames where Self: SessionMachine {
  var maxSessions: Int { most }
  var lastClientID: Int {
    get { registered }
    _modify { yield &registered }
  }
  var requestCount: Int {
    get { requests }
    _modify { yield &requests }
  }
}

protocol SessionNames {
  associatedtype Owner
  var responses: [Int: KeyValue.Response] { get set }
  var answers: [Int: KeyValue.Response] { get set }
  var lowestInFlight: Int { get set }
  var firstAwaited: Int { get set }
  var lastUsed: Int { get set }
  var lastRequest: Int { get set }
  init()
}

extension AtMostOnce.Session: SessionNames {
  typealias Owner = AtMostOnce
}

extension SessionNames {
  var answers: [Int: KeyValue.Response] {
    get { responses }
    _modify { yield &responses }
  }
  var firstAwaited: Int {
    get { lowestInFlight }
    _modify { yield &lowestInFlight }
  }
  var lastRequest: Int {
    get { lastUsed }
    _modify { yield &lastUsed }
  }

  init(answers: [Int: KeyValue.Response] = [:], firstAwaited: Int = 1, lastRequest: Int = 0) {
    self.init()
    self.answers = answers
    self.firstAwaited = firstAwaited
    self.lastRequest = lastRequest
  }
}

extension SessionNames where Owner: SessionMachine {
  var responses: [Int: KeyValue.Response] {
    get { answers }
    _modify { yield &answers }
  }
  var lowestInFlight: Int {
    get { firstAwaited }
    _modify { yield &firstAwaited }
  }
  var lastUsed: Int {
    get { lastRequest }
    _modify { yield &lastRequest }
  }

  init(responses: [Int: KeyValue.Response] = [:], lowestInFlight: Int = 1, lastUsed: Int = 0) {
    self.init()
    self.responses = responses
    self.lowestInFlight = lowestInFlight
    self.lastUsed = lastUsed
  }
}

// MARK: - The store

/// Shadows the protocol in Contracts. A released Given.swift doesn't adopt it, so it's unaffected.
protocol SessionAwareStateMachine: Contracts.SessionAwareStateMachine, MigratableStore {
  var machine: AtMostOnce<KeyValueStore> { get set }
  func makeContents() -> [UInt8]
}

/// The `lastUsed` of a session that only holds a row of `last` until `importRows` runs.
private let pendingRowMarker: Int = .min
/// The value of `last` during serialization, because an answer may read it once per client.
private let cachedRows: TaskLocal<[Int: SessionRow.Row]?> = TaskLocal(wrappedValue: nil)

extension SessionAwareStateMachine where Self: SnapshottableStateMachine {
  func makeContents() -> [UInt8] { serialize() }

  init(contents: [UInt8]) throws { try self.init(serialized: contents) }
}

extension SessionAwareStateMachine {
  public var contents: [UInt8] {
    var copy = self
    copy.importRows()
    return cachedRows.withValue(copy.last) { copy.makeContents() }
  }

  typealias NotAStore = FirstFormatSnapshot.InvalidError

  static var format: String { "v2" }

  func number(_ text: String?) throws -> Int { try FirstFormatSnapshot.parseCount(text) }

  var values: [String: String] {
    get { machine.store.values }
    _modify { yield &machine.store.values }
  }
  var clients: Int {
    get { machine.lastClientID }
    _modify { yield &machine.lastClientID }
  }

  /// The session table of ccf5eae, which has one row per client.
  var last: [Int: SessionRow.Row] {
    get {
      if let rows = cachedRows.get() { return rows }
      if hasPendingRows { return pendingRows }
      return machine.sessions.mapValues {
        SessionRow(answers: $0.responses, firstAwaited: $0.lowestInFlight, lastRequest: $0.lastUsed)
          .row
      }
    }
    set {
      machine.sessions = [:]
      addPendingRows(newValue)
    }
    // Restoring only adds rows, and yielding the earlier ones too would take quadratic time.
    _modify {
      var added: [Int: SessionRow.Row] = [:]
      defer { addPendingRows(added) }
      yield &added
    }
  }

  public var pendingRows: [Int: SessionRow.Row] {
    guard hasPendingRows else { return [:] }
    return machine.sessions.compactMapValues { $0.responses.first.map { ($0.key, $0.value) } }
  }

  mutating func readFirstFormat(_ fields: ArraySlice<String>) throws {
    restore(try FirstFormatSnapshot(fields: fields))
  }

  public mutating func restore(_ snapshot: FirstFormatSnapshot) {
    values = snapshot.values
    clients = snapshot.lastClientID
    last = snapshot.rows
    importRows()
  }

  /// Applies a log command, including one that the host marked when it migrated the log.
  public mutating func apply(_ command: Command) -> KeyValue.Response {
    importRows()
    switch MarkedCommand(command) {
    case .once(let once):
      let response = apply(once.operation)
      setLastResponse(of: once.clientID, to: (once.sequenceNumber, response))
      return response
    case .register(let row):
      let response = apply(ClientRequest.register)
      setLastResponse(of: clients, to: row)
      return response
    case nil:
      if let request = ClientRequest(command) { return apply(request) }
      return KeyValue.Operation(command).map { apply($0) } ?? .notUnderstood
    }
  }

  private var hasPendingRows: Bool {
    machine.requestCount == 0
      && machine.sessions.first.map { $0.value.lastUsed == pendingRowMarker } ?? (clients > 0)
  }

  private mutating func addPendingRows(_ rows: [Int: SessionRow.Row]) {
    for (clientID, row) in rows {
      machine.sessions[clientID] = .init(
        answers: [row.number: row.answer], lastRequest: pendingRowMarker)
    }
  }

  private mutating func importRows() {
    guard hasPendingRows else { return }
    let rows = SessionRow.sessions(in: pendingRows, registered: clients, most: machine.maxSessions)
    machine.sessions = rows.mapValues {
      .init(answers: $0.answers, firstAwaited: $0.firstAwaited, lastRequest: $0.lastRequest)
    }
    machine.requestCount = rows.values.map(\.lastRequest).max() ?? 0
  }

  private mutating func setLastResponse(of clientID: Int, to row: SessionRow.Row) {
    machine.sessions[clientID]?.responses = [row.number: row.answer]
    machine.sessions[clientID]?.lowestInFlight = row.number
  }
}
