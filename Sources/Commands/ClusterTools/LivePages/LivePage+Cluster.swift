internal import Contracts
internal import Platform
internal import Raft
internal import Server

/// The state that the live page shows for a real cluster.
extension LivePage {
  /// The number of log entries to fetch. The page derives the recent writes from these entries.
  static let maxFetchedEntries = 64
  private static let maxShownEntries = 10
  private static let maxShownKeys = 8

  /// Shows the servers, and the messages they've sent since the last update.
  func show(_ servers: [ServerView], _ messages: [ServerStatus.Message]) {
    let mostUpToDate = servers.max { $0.status?.commitIndex ?? 0 < $1.status?.commitIndex ?? 0 }
    let state = JSON.object([
      ("messages", .array(messages.map(Self.json))), ("servers", .array(servers.map(Self.json))),
      ("store", .array(mostUpToDate?.status.map(Self.recentWrites) ?? [])),
    ])
    show(state.description)
  }

  private static func json(of view: ServerView) -> JSON {
    let status = view.status
    let log = (status?.log ?? []).suffix(maxShownEntries).map {
      object([
        ("command", abbreviated($0.command)), ("index", .number($0.index)),
        ("term", .number($0.term)),
      ])
    }
    // Send the remaining time, not the deadline, because the browser has a different clock.
    let timer = status?.timer.map {
      let remaining = Int(max(0, $0.due - MonotonicClock.nanoseconds) / 1_000_000)
      return object([("full", .number(Int($0.period / 1_000_000))), ("left", .number(remaining))])
    }
    return object([
      ("configuration", status?.servers.map { .array($0.map(JSON.number)) }),
      ("cut", .array(view.blockedPeers.sorted().map(JSON.number))),
      ("leader", status?.leader.map(JSON.number)), ("log", .array(log)),
      ("slow", .number(view.delay)),
      ("snapshot", status?.snapshot.map { .number($0.lastIncludedIndex) }),
      ("timer", timer), ("view", view.json), ("votedFor", status?.votedFor.map(JSON.number)),
    ])
  }

  private static func json(of message: ServerStatus.Message) -> JSON {
    object([
      ("from", .number(message.from)), ("id", .number(message.id)), ("kind", .string(message.kind)),
      // On a real network, there's no way to know how far a message has traveled.
      ("lost", .bool(message.lost)), ("progress", .null), ("reply", .bool(message.reply)),
      ("snapshotIndex", message.snapshotIndex.map(JSON.number)),
      ("term", .number(message.term)), ("to", .number(message.to)),
    ])
  }

  /// Returns the values written by a server's recent committed entries, newest first.
  ///
  /// A key is omitted if its last write is a compare-and-set, whose result depends on older
  /// entries.
  private static func recentWrites(in status: ServerStatus) -> [JSON] {
    var items: [JSON] = []
    var seenKeys: Set<String> = []
    for entry in (status.log ?? []).reversed() where entry.index <= status.commitIndex ?? 0 {
      let operation: KeyValue.Operation? = entry.operation
      // This may have changed any key, so older values can't be trusted.
      if operation == nil, entry.isTruncated == true { break }
      switch operation {
      case .put(let key, let value):
        guard seenKeys.insert(key).inserted, items.count < maxShownKeys else { continue }
        let shown: String = entry.isTruncated == true ? value + "…" : value
        let pair = [("key", abbreviated(key)), ("value", abbreviated(shown))]
        items.append(.object([("index", .number(entry.index))] + pair))
      case .delete(let key), .compareAndSet(let key, _, _): seenKeys.insert(key)
      case .get, nil: break
      }
    }
    return items
  }

  private static func abbreviated(_ text: String) -> JSON {
    .string(text.count > 60 ? text.prefix(60) + "…" : text)
  }

  private static func object(_ members: [(String, JSON?)]) -> JSON {
    .object(members.compactMap { name, value in value.map { (name, $0) } })
  }
}

extension ServerStatus.Entry {
  /// The entry's operation, whose last argument may be truncated. Nil if more than that is missing.
  fileprivate var operation: KeyValue.Operation? {
    var text: Substring = command[...]
    // The command may have been truncated in the middle of an escape such as "%20".
    if isTruncated == true, let percent = text.suffix(2).firstIndex(of: "%") {
      text = text[..<percent]
    }
    return KeyValue.Operation(Raft.Command(String(text)))
  }
}
