internal import Platform
internal import Raft

extension RaftNode {
  static let maxStatusEntries = 1_000

  func handleStatus(_ request: HTTPRequest, _ answer: @escaping ResponseHandler)
    throws(HTTPResponse)
  {
    guard ["GET", "HEAD"].contains(request.method) else {
      throw .error(
        .methodNotAllowed, "The status can only be read: GET /status.", allowed: "GET, HEAD")
    }
    let count = try Self.integerParameter("entries", of: request, upTo: Self.maxStatusEntries)
    let from = try Self.integerParameter("from", of: request, upTo: 1 << 60)
    let since = try Self.integerParameter("since", of: request, upTo: 1 << 60)
    guard request.query.keys.allSatisfy({ ["entries", "from", "since"].contains($0) }) else {
      throw .error(.badRequest, "The status takes ?entries=N, ?from=INDEX and ?since=PLACE.")
    }
    host.fetchReport { [self] report in
      let members = statusFields(report, entries: count, from: from) + trafficFields(since: since)
      answer(HTTPResponse(.ok, .object(members)))
    }
  }

  private static func integerParameter(
    _ name: String, of request: HTTPRequest, upTo most: Int
  ) throws(HTTPResponse) -> Int? {
    guard let text = request.query[name] else { return nil }
    guard let number = Int(text), (0...most).contains(number) else {
      throw .error(.badRequest, "\(name) is a number from 0 to \(most).")
    }
    return number
  }

  private func statusFields(_ report: ServerReport, entries: Int?, from: Int?) -> [(String, JSON)] {
    var members: [(String, JSON)] = [
      ("server", .number(environment.settings.id.number)), ("chapter", .number(chapter)),
      ("role", .string(report.role.rawValue)), ("term", .number(report.currentTerm.number)),
      ("votedFor", JSON(report.votedFor?.number)),
    ]
    if host.acceptsCommands {
      members += [
        ("leader", JSON(report.leader?.number)),
        ("commitIndex", .number(report.commitIndex.number)),
        ("lastApplied", .number(report.lastApplied.number)),
        ("lastIndex", .number(report.log.lastIndex.number)),
        ("log", Self.entries(of: report.log, count: entries, from: from)),
      ]
    }
    if host.supportsMembershipChanges {
      members.append(("servers", .array(servers(in: report).map { .number($0.number) })))
    }
    if let snapshot = report.persistent.snapshot {
      let parts = [
        ("lastIncludedIndex", JSON.number(snapshot.lastIncludedIndex.number)),
        ("bytes", .number(snapshot.contents.count)),
      ]
      members.append(("snapshot", .object(parts)))
    }
    let states = peers.states.map { ("\($0.0.number)", JSON.string($0.1.rawValue)) }
    members += [
      ("peers", .object(states)), ("storage", storageStatus),
      ("clients", .number(port?.count ?? 0)), ("memory", .number(ProcessGuard.peakMemory)),
    ]
    return members
  }

  /// The election timer, and what was sent lately.
  private func trafficFields(since place: Int?) -> [(String, JSON)] {
    var members: [(String, JSON)] = []
    if let run = host.electionTimer.schedule {
      // On a clock that all processes of a machine share.
      let timer = [("due", JSON.number(Int(run.due))), ("period", .number(Int(run.period)))]
      members.append(("timer", .object(timer)))
    }
    members.append(("sent", .number(environment.traffic.lastSequence)))
    guard let place else { return members }
    let messages = environment.traffic.messages(after: place).map { message in
      JSON.object([
        ("id", .number(message.number)), ("from", .number(environment.settings.id.number)),
        ("to", .number(message.peer.number)), ("kind", .string(message.kind.request)),
        ("reply", .bool(message.kind.isReply)), ("term", .number(message.term.number)),
        ("lost", .bool(message.loss != nil)),
        ("snapshotIndex", JSON(message.snapshotIndex?.number)),
      ])
    }
    return members + [("messages", .array(messages))]
  }

  /// So many entries from an index on, or else the last ones.
  private static func entries(of log: Log, count: Int?, from: Int?) -> JSON {
    let count = count ?? (from == nil ? 10 : maxStatusEntries)
    let last = log.lastIndex.number
    let first = max(log.baseIndex.number + 1, from ?? last - count + 1)
    // The answer stays short, however long the values are that clients have put into the log.
    var room = 1 << 20
    var entries: [JSON] = []
    for index in first..<max(first, min(last, first + count - 1) + 1) where room > 0 {
      guard let entry = log[LogIndex(index)] else { break }
      room -= entry.command.text.utf8.count
      entries.append(
        .object([
          ("index", .number(index)), ("term", .number(entry.term.number)),
          ("command", .string(entry.command.text)),
        ]))
    }
    return .array(entries)
  }

  private var storageStatus: JSON {
    let figures = environment.storage.statistics
    let mean = figures.fsyncs == 0 ? 0 : figures.nanoseconds / Int64(figures.fsyncs)
    return .object([
      ("fsyncs", .number(figures.fsyncs)), ("saves", .number(environment.outbox.count)),
      (
        "fsyncMilliseconds",
        .object([("mean", .milliseconds(mean)), ("longest", .milliseconds(figures.longest))])
      ),
    ])
  }
}

extension JSON {
  /// Nanoseconds as milliseconds, to the thousandth.
  static func milliseconds(_ nanoseconds: Int64) -> JSON {
    .decimal(Double(nanoseconds / 1_000) / 1_000)
  }
}
