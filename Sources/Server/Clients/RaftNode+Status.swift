internal import Platform
internal import Raft

extension RaftNode {
  static let maxStatusEntries = 1_000

  func handleStatus(_ request: HTTPRequest, _ respond: @escaping Responder) throws(HTTPResponse) {
    func parameter(_ name: String, maximum: Int) throws(HTTPResponse) -> Int? {
      guard let text = request.query[name] else { return nil }
      guard let number = Int(text), (0...maximum).contains(number) else {
        throw .error(.badRequest, "\(name) must be a number from 0 to \(maximum).")
      }
      return number
    }
    guard ["GET", "HEAD"].contains(request.method) else {
      throw .error(
        .methodNotAllowed, "/status supports only GET and HEAD.", allowedMethods: "GET, HEAD")
    }
    let count = try parameter("entries", maximum: Self.maxStatusEntries)
    let from = try parameter("from", maximum: 1 << 60)
    let since = try parameter("since", maximum: 1 << 60)
    let maxLength = try parameter("truncate", maximum: 1 << 60)
    let names: [String] = ["entries", "from", "since", "truncate"]
    guard request.query.keys.allSatisfy(names.contains) else {
      throw .error(
        .badRequest, "/status accepts only the parameters entries, from, since, and truncate.")
    }
    host.fetchReport { [self] report in
      let log: JSON = Self.entriesJSON(
        log: report.log, count: count, startIndex: from, maxLength: maxLength)
      let fields = statusFields(report, log: log) + trafficFields(since: since)
      respond(HTTPResponse(.ok, .object(fields)))
    }
  }

  private func statusFields(_ report: ServerReport, log: JSON) -> [(String, JSON)] {
    var fields: [(String, JSON)] = [
      ("server", .number(settings.id.number)), ("chapter", .number(chapter)),
      ("role", .string(report.role.rawValue)), ("term", .number(report.currentTerm.number)),
      ("votedFor", JSON(report.votedFor?.number)),
    ]
    if host.acceptsCommands {
      fields += [
        ("leader", JSON(report.leader?.number)),
        ("commitIndex", .number(report.commitIndex.number)),
        ("lastApplied", .number(report.lastApplied.number)),
        ("lastIndex", .number(report.log.lastIndex.number)),
        ("log", log),
      ]
    }
    if host.supportsMembershipChanges {
      fields.append(("servers", .array(servers(in: report).map { .number($0.number) })))
    }
    if let snapshot = report.persistent.snapshot {
      let index = JSON.number(snapshot.lastIncludedIndex.number)
      let size = JSON.number(snapshot.data.count)
      fields.append(("snapshot", .object([("lastIncludedIndex", index), ("bytes", size)])))
    }
    let states = peers.linkStates.map { ("\($0.0.number)", JSON.string($0.1.rawValue)) }
    return fields + [
      ("peers", .object(states)), ("storage", storageStatus),
      ("clients", .number(clientPort?.clientCount ?? 0)),
      ("memory", .number(ProcessGuard.peakMemory)),
    ]
  }

  /// Returns the fields that describe the election timer and recently sent messages.
  private func trafficFields(since sequence: Int?) -> [(String, JSON)] {
    var fields: [(String, JSON)] = []
    if let (due, period) = host.electionTimer.schedule {
      // All processes on a machine share the monotonic clock, so clients can interpret `due`.
      let timer = JSON.object([("due", .number(Int(due))), ("period", .number(Int(period)))])
      fields.append(("timer", timer))
    }
    fields.append(("sent", .number(environment.traffic.lastSequence)))
    guard let sequence else { return fields }
    let messages = environment.traffic.messages(after: sequence).map { message in
      JSON.object([
        ("id", .number(message.messageID)), ("from", .number(settings.id.number)),
        ("to", .number(message.peer.number)), ("kind", .string(message.kind.request)),
        ("reply", .bool(message.kind.isReply)), ("term", .number(message.term.number)),
        ("lost", .bool(message.loss != nil)),
        ("snapshotIndex", JSON(message.snapshotIndex?.number)),
      ])
    }
    return fields + [("messages", .array(messages))]
  }

  /// Returns up to `count` entries from `startIndex` on, or the newest ones if that index is nil.
  ///
  /// - Parameter maxLength: The number of Unicode scalars to keep of each command, or nil for all.
  private static func entriesJSON(log: Log, count: Int?, startIndex: Int?, maxLength: Int?) -> JSON
  {
    let count = count ?? (startIndex == nil ? 10 : maxStatusEntries)
    let lastIndex = log.lastIndex.number
    let firstIndex = max(log.baseIndex.number + 1, startIndex ?? lastIndex - count + 1)
    // Bound the response size, since clients can write very large values.
    var remainingBytes = 1 << 20
    var entries: [JSON] = []
    for index in firstIndex..<max(firstIndex, min(lastIndex, firstIndex + count - 1) + 1)
    where remainingBytes > 0 {
      guard let entry = log[LogIndex(index)] else { break }
      var text: String = entry.command.text
      if let maxLength, text.utf8.count > maxLength {
        text = String(Substring(text.unicodeScalars.prefix(maxLength)))
      }
      remainingBytes -= text.utf8.count
      var fields: [(String, JSON)] = [
        ("index", .number(index)), ("term", .number(entry.term.number)), ("command", .string(text)),
      ]
      if text.utf8.count < entry.command.text.utf8.count {
        fields.append(("isTruncated", .bool(true)))
      }
      entries.append(.object(fields))
    }
    return .array(entries)
  }

  private var storageStatus: JSON {
    let statistics = environment.storage.statistics
    let meanDuration =
      statistics.fsyncCount == 0 ? 0 : statistics.totalNanoseconds / Int64(statistics.fsyncCount)
    // Convert nanoseconds to milliseconds with three decimal places.
    let timings = [("mean", meanDuration), ("longest", statistics.maxNanoseconds)]
    return .object([
      ("fsyncs", .number(statistics.fsyncCount)),
      ("saves", .number(environment.outbox.releasedCount)),
      ("fsyncMilliseconds", .object(timings.map { ($0, .decimal(Double($1 / 1_000) / 1_000)) })),
    ])
  }
}
