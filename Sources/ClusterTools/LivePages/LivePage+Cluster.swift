internal import Contracts
internal import Dashboard
internal import Platform
internal import Raft
internal import Server

/// What the page of a running cluster shows.
extension LivePage {
  /// How many entries of a log are asked for, to know what was written lately.
  static let maxFetchedEntries = 64
  /// How many of them have room on the page, and how many keys.
  private static let maxShownEntries = 10
  private static let maxShownKeys = 8

  /// Shows the servers, and the messages that they have sent since the last time.
  func show(_ servers: [ServerView], _ messages: [NodeStatus.Message]) {
    let furthest = servers.max { $0.status?.commitIndex ?? 0 < $1.status?.commitIndex ?? 0 }
    let state = JSON.object([
      ("messages", .array(messages.map(Self.json))), ("servers", .array(servers.map(Self.json))),
      ("store", .array(furthest?.status.map(Self.store) ?? [])),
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
    // In milliseconds, with what is left when the page gets it.
    let timer = status?.timer.map {
      let left = max(0, $0.due - MonotonicClock.nanoseconds)
      return object([
        ("full", .number(Int($0.period / 1_000_000))), ("left", .number(Int(left / 1_000_000))),
      ])
    }
    return object([
      ("cut", .array(view.blockedPeers.sorted().map(JSON.number))),
      ("leader", status?.leader.map(JSON.number)), ("log", .array(log)),
      ("slow", .number(view.delay)),
      ("snapshot", status?.snapshot.map { .number($0.lastIncludedIndex) }), ("timer", timer),
      ("view", view.json), ("votedFor", status?.votedFor.map(JSON.number)),
    ])
  }

  private static func json(of message: NodeStatus.Message) -> JSON {
    object([
      ("from", .number(message.from)), ("id", .number(message.id)), ("kind", .string(message.kind)),
      // On a real network it is unknown how far a message is on its way.
      ("lost", .bool(message.lost)), ("progress", .null), ("reply", .bool(message.reply)),
      ("snapshotIndex", message.snapshotIndex.map(JSON.number)),
      ("term", .number(message.term)), ("to", .number(message.to)),
    ])
  }

  /// What the last entries wrote that a server knows to be committed, the latest first.
  ///
  /// A key that was swapped since is left out: what became of it depends on entries before these.
  private static func store(of status: NodeStatus) -> [JSON] {
    var items: [JSON] = []
    var settled: Set<String> = []
    for entry in (status.log ?? []).reversed() where entry.index <= status.commitIndex ?? 0 {
      switch KeyValue.Operation(Raft.Command(entry.command)) {
      case .put(let key, let value):
        guard settled.insert(key).inserted, items.count < maxShownKeys else { continue }
        items.append(
          object([
            ("index", .number(entry.index)), ("key", abbreviated(key)),
            ("value", abbreviated(value)),
          ]))
      case .delete(let key), .compareAndSet(let key, _, _): settled.insert(key)
      case .get, nil: break
      }
    }
    return items
  }

  /// Clients may put long texts into the store: they are cut here.
  private static func abbreviated(_ text: String) -> JSON {
    .string(text.count > 60 ? text.prefix(60) + "…" : text)
  }

  /// An object without the members that are nil.
  private static func object(_ members: [(String, JSON?)]) -> JSON {
    .object(members.compactMap { name, value in value.map { (name, $0) } })
  }
}
