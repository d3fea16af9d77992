internal import Contracts
internal import Puzzles
internal import Raft
internal import Server

/// What the puzzles' page draws. `puzzle-picture.js` describes each field.
extension PuzzleGame {
  /// Returns the servers, the clients, the messages and the sentence after some of the moves.
  func frame(after count: Int) -> JSON {
    let history: ArraySlice<PlayedMove> = played.prefix(count)
    let last: PlayedMove? = history.last
    let opening: String =
      "You control the network, so nothing happens until you make a move. Start by electing a "
      + "leader."
    return .object([
      ("servers", .array(PuzzleMove.servers.map { Self.server($0, after: last) })),
      ("clients", .array(history.compactMap { Self.client(of: $0, in: history) })),
      ("messages", .array(last?.messages ?? [])),
      ("sentence", .string(last.map(narration) ?? opening)),
      ("hasEffect", .bool(last?.hasEffect ?? true)),
    ])
  }

  private static func server(_ id: ServerID, after move: PlayedMove?) -> JSON {
    let report: ServerReport = move?.after[id] ?? ServerReport(persistent: PersistentState())
    let entries: [JSON] = report.log.entries.map { entry in
      .object([
        ("term", .number(entry.term.number)),
        ("command", .string(entry.letter)),
      ])
    }
    var overwritten: [LogEntry] = []
    if let move, move.move.peer == id { overwritten = move.overwritten }
    return .object([
      ("role", .string(report.role.rawValue)), ("term", .number(report.currentTerm.number)),
      ("commit", .number(report.commitIndex.number)), ("log", .array(entries)),
      ("overwritten", .array(overwritten.map { .string($0.letter) })),
      ("hasLoss", .bool(move?.loss?.server == id)),
    ])
  }

  /// Returns what became of a write by the end of `history`, or nil if the move isn't a write.
  private static func client(of move: PlayedMove, in history: ArraySlice<PlayedMove>) -> JSON? {
    func client(_ write: PuzzleWrite, _ status: String, _ text: String) -> JSON {
      .object([
        ("write", .string(String(write.letter))), ("status", .string(status)),
        ("text", .string(text)),
      ])
    }
    guard case .appended(let write) = move.outcome, let last = history.last else { return nil }
    let isCommitted: Bool = history.flatMap(\.newCommits).contains {
      PuzzleWrite(in: $0.entry) == write
    }
    func isOverwritten(by move: PlayedMove) -> Bool {
      move.overwritten.contains { PuzzleWrite(in: $0) == write }
    }
    guard isCommitted else {
      return history.contains(where: isOverwritten)
        ? client(write, "waiting", "never told “done”") : client(write, "waiting", "waiting…")
    }
    return isOverwritten(by: last)
      ? client(write, "lost", "told “done”, but overwritten!")
      : client(write, "done", "told “done” ✓")
  }
}

extension PlayedMove {
  /// The move's requests and replies, without the heartbeats that follow its last entries.
  fileprivate var messages: [JSON] {
    guard hasEffect, let peer = move.peer else { return [] }
    let count: Int = exchanges.lastIndex { $0.entries?.isEmpty == false }.map { $0 + 1 } ?? 1
    return exchanges.prefix(count).map { exchange in
      let kind: String =
        switch exchange.entries {
        case nil: "RequestVote"
        case []?: "heartbeat"
        default: "AppendEntries"
        }
      return .object([
        ("kind", .string(kind)), ("from", .number(move.server.number)),
        ("to", .number(peer.number)), ("isAccepted", .bool(exchange.isAccepted)),
        ("letter", JSON(exchange.entries?.last?.letter)),
      ])
    }
  }
}

extension PuzzleMove {
  /// The move's button.
  var choice: JSON {
    let peerName: String = peer?.description ?? ""
    let (kind, caption): (String, String) =
      switch self {
      case .elect: ("elect", "ask \(peerName)")
      case .write: ("write", "write")
      case .replicate: ("replicate", "to \(peerName)")
      }
    let keys: String = "\(kind.prefix(1))\(server.number)\(peer?.number.description ?? "")"
    return .object([
      ("label", .string(label)), ("server", .number(server.number)), ("kind", .string(kind)),
      ("caption", .string(caption)), ("keys", .string(keys)),
    ])
  }
}

extension LogEntry {
  fileprivate var letter: String { String(PuzzleWrite(in: self).letter) }
}
