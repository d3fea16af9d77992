internal import Contracts
internal import Raft

/// How a log's meaning differs between the two formats.
struct ReadingComparison {
  /// The highest term with a command that takes effect in only one of the formats.
  private(set) var conflictTerm: Term?
  /// Whether the formats might cache different responses, or evict sessions in a different order.
  private(set) var affectsSessions: Bool = false

  private var registeredCount: Int
  /// Format 1's state: each client's highest sequence number.
  private var lastNumbers: [Int: Int]
  /// Format 2's state.
  private var sessions: [Int: SessionRow]

  /// Compares the readings of entries that follow a snapshot in format 1, or an empty store.
  init(_ entries: [LogEntry], after store: some StateMachine, rows: [Int: SessionRow.Row]) {
    registeredCount = store.registeredCount
    lastNumbers = rows.mapValues(\.number)
    sessions = SessionRow.sessions(in: rows, registered: registeredCount)
    for (time, entry) in zip((registeredCount + 1)..., entries) {
      switch ClientRequest(entry.command) {
      case .register: register(at: time)
      case .command(let command):
        let isConflict = appliesInFormat1(command) != appliesInFormat2(command, at: time)
        if isConflict { conflictTerm = entry.term }
        if isConflict || command.clientID != registeredCount
          || command.lowestInFlight != command.sequenceNumber
        {
          affectsSessions = true
        }
      case nil: break
      }
    }
  }

  private mutating func register(at time: Int) {
    registeredCount += 1
    if lastNumbers[registeredCount] != nil { affectsSessions = true }
    if registeredCount > SessionRow.maxCount,
      let oldest = sessions.min(by: { $0.value.lastRequest < $1.value.lastRequest })
    {
      sessions[oldest.key] = nil
    }
    sessions[registeredCount] = SessionRow(answers: [:], firstAwaited: 1, lastRequest: time)
  }

  private mutating func appliesInFormat1(_ command: SessionCommand) -> Bool {
    if let last = lastNumbers[command.clientID], command.sequenceNumber <= last { return false }
    lastNumbers[command.clientID] = command.sequenceNumber
    return true
  }

  private mutating func appliesInFormat2(_ command: SessionCommand, at time: Int) -> Bool {
    guard var session = sessions.removeValue(forKey: command.clientID) else { return false }
    defer { sessions[command.clientID] = session }
    session.firstAwaited = max(session.firstAwaited, command.lowestInFlight)
    guard command.sequenceNumber >= session.firstAwaited else { return false }
    session.lastRequest = time
    return session.answers.updateValue(.done, forKey: command.sequenceNumber) == nil
  }
}
