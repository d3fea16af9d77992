import Contracts
import Raft

// You don't need to read this file. It keeps code and data from earlier releases working.
// It names none of the chapter's types, so that it compiles beside any design.

protocol CompatibleValues: StateMachine {
  var values: [String: String] { get set }
}

protocol CompatibleSession {
  var answers: [Int: KeyValue.Answer] { get set }
  var firstAwaited: Int { get set }
  var lastRequest: Int { get set }
  init()
}

protocol CompatibleMachine: SessionMachine {
  associatedtype Store
  associatedtype Session: CompatibleSession
  var store: Store { get set }
  var sessions: [Int: Session] { get set }
  var most: Int { get }
  var registered: Int { get set }
  var requests: Int { get set }
}

private struct InvalidFirstFormat: Error {}

/// Support for the first edition's store, which consisted of `values`, `clients` and `last`.
protocol CompatibleStore {
  associatedtype Machine: CompatibleMachine where Machine.Store: CompatibleValues
  var machine: Machine { get set }
  var last: [Int: SessionRow.Row] { get set }
  func number(_ text: String?) throws -> Int
}

extension CompatibleStore {
  /// The format tag that starts the reference solution's snapshots. First-edition snapshots start
  /// with a number instead.
  static var format: String { "v2" }

  var values: [String: String] {
    get { machine.store.values }
    // A setter would copy the whole dictionary for each key.
    _modify { yield &machine.store.values }
  }

  var clients: Int {
    get { machine.registered }
    set { machine.registered = newValue }
  }

  mutating func readFirstFormat(_ all: ArraySlice<String>) throws {
    var rest = all
    clients = try number(rest.popFirst())
    for _ in 0..<(try number(rest.popFirst())) {
      let client = try number(rest.popFirst())
      let sequence = try number(rest.popFirst())
      guard let reply = rest.popFirst().flatMap(KeyValue.Answer.init) else {
        throw InvalidFirstFormat()
      }
      last[client] = (sequence, reply)
    }
    guard rest.count.isMultiple(of: 2) else { throw InvalidFirstFormat() }
    while let key = rest.popFirst() { values[key] = rest.popFirst() }
  }

  /// A copy that has its sessions in both `machine` and `last`, for either edition to serialize.
  var withRows: Self {
    var copy = self
    copy.importRows()
    copy.last = copy.machine.sessions.mapValues {
      SessionRow(answers: $0.answers, firstAwaited: $0.firstAwaited, lastRequest: $0.lastRequest)
        .row
    }
    return copy
  }

  /// Applies a command that the host marked when it migrated the log, or else returns nil.
  ///
  /// Either way, `machine` has the sessions of the last snapshot afterward.
  mutating func applyIfMigrated(_ command: Command) -> KeyValue.Answer? {
    guard command.text.hasPrefix("once ") || command.text.hasPrefix("register") else { return nil }
    importRows()
    let words = command.text.utf8.split(separator: 0x20, maxSplits: 3)
    if words.last?.first == UInt8(ascii: "+"), case .command(let once)? = ClientRequest(command) {
      let answer = machine.store.apply(once.operation)
      setLastResponse(of: once.client, to: (once.number, answer))
      return answer
    }
    guard command.text.hasPrefix("register "), words.count > 2,
      let sequence = Int(Substring(words[1])),
      let answer = KeyValue.Answer(text: String(command.text[words[2].startIndex...]))
    else { return nil }
    let response = machine.apply(ClientRequest.register)
    setLastResponse(of: machine.registered, to: (sequence, answer))
    return response
  }

  private mutating func setLastResponse(of client: Int, to row: SessionRow.Row) {
    machine.sessions[client]?.answers = [row.number: row.answer]
    machine.sessions[client]?.firstAwaited = row.number
  }

  private mutating func importRows() {
    guard machine.sessions.isEmpty, clients > 0 || !last.isEmpty else { return }
    let rows = SessionRow.sessions(in: last, registered: clients, most: machine.most)
    machine.sessions = rows.mapValues { row in
      var session = Machine.Session()
      session.answers = row.answers
      session.firstAwaited = row.firstAwaited
      session.lastRequest = row.lastRequest
      return session
    }
    machine.requests = rows.values.map(\.lastRequest).max() ?? 0
    last = [:]
  }
}

extension MembershipChapter {
  /// The default for a `State` from a release that didn't record the newcomer's replies.
  func hasGoneSilent(_ newcomer: ServerID) -> Bool { false }
}
