import Contracts
import Raft
import Tracing

/// A finished simulation, with queries for writing scenario expectations.
struct RecordedRun: Sendable {
  let command: String
  /// What `simulate` printed. Prefer `events`, which doesn't depend on the wording.
  let narration: String
  let servers: [ServerID]
  /// The trace's events, except for `cut` and `healed`, which appear in
  /// `RecordedEvent.blockedLinks` instead.
  ///
  /// A trace records a new partition as a heal followed by one `cut` per link. The states between
  /// those events never affect a message, but keeping them would split one period of isolation into
  /// several.
  let events: [RecordedEvent]

  init(command: String, trace: Trace, narration: String) {
    let servers: [ServerID] = (1...trace.header.servers).map { ServerID($0) }
    var events: [RecordedEvent] = []
    var states: [ServerID: Trace.State] = [:]
    var diskStates: [ServerID: Trace.State] = [:]
    var blockedLinks: Set<[ServerID]> = []
    for event in trace.events {
      let id = event.server ?? ServerID(0)
      if event.kind == .cut, let peer = event.peer { blockedLinks.insert([id, peer]) }
      if event.kind == .healed { blockedLinks = [] }
      if event.kind == .cut || event.kind == .healed { continue }
      events.append(
        RecordedEvent(
          traceEvent: event, position: events.count, server: id, servers: servers, states: states,
          diskStates: diskStates, blockedLinks: blockedLinks))
      if event.kind == .crashed {
        states[id] = nil
      } else if event.kind == .saved {
        diskStates[id] = event.after
      } else if let after = event.after {
        states[id] = after
      }
    }
    self.command = command
    self.narration = narration
    self.servers = servers
    self.events = events
  }

  func before(_ event: RecordedEvent) -> [RecordedEvent] { Array(events[..<event.position]) }
  func after(_ event: RecordedEvent) -> [RecordedEvent] { Array(events[(event.position + 1)...]) }

  var crashes: [Period] { periods(from: .crashed, to: .started) }
  var isolations: [Period] { periods(where: { event, id in event.isIsolated(id) }) }

  /// Returns the periods from each `first` event to the same server's next `last` event.
  func periods(from first: Trace.Kind, to last: Trace.Kind) -> [Period] {
    var found: [Period] = []
    for start in events.all(first) {
      let end = after(start).at(start.server).all(last).first?.position ?? events.count
      found.append(Period(start.server, start.position..<end, events: events))
    }
    return found
  }

  /// Returns each server's maximal periods during which `condition` holds.
  func periods(where condition: (RecordedEvent, ServerID) -> Bool) -> [Period] {
    var found: [Period] = []
    for id in servers {
      var start = 0
      for end in 0...events.count {
        if end < events.count, condition(events[end], id) { continue }
        if start < end { found.append(Period(id, start..<end, events: events)) }
        start = end + 1
      }
    }
    return found
  }
}

/// An event, together with the state of the cluster just before it.
struct RecordedEvent: Sendable {
  let traceEvent: Trace.Event
  /// The index in `RecordedRun.events`.
  let position: Int
  /// The server that the event happened to, or S0 if it concerns the whole network.
  let server: ServerID
  let servers: [ServerID]
  /// The in-memory state of each server that is up.
  let states: [ServerID: Trace.State]
  /// The durable state of each server that has saved anything.
  let diskStates: [ServerID: Trace.State]
  /// The links that are down, each as `[sender, receiver]`.
  let blockedLinks: Set<[ServerID]>

  var milliseconds: Int { Int(traceEvent.time / 1_000_000) }
  var command: String { traceEvent.command ?? "" }
  var term: Int { term(of: server) }
  var isLeader: Bool { states[server]?.role == Role.leader }

  func term(of id: ServerID) -> Int { states[id]?.term.number ?? 0 }
  func lastIndex(of id: ServerID) -> Int { states[id]?.lastIndex.number ?? 0 }
  func commitIndex(of id: ServerID) -> Int { states[id]?.commitIndex?.number ?? 0 }

  /// The servers that `id` can exchange messages with in both directions.
  func reachablePeers(of id: ServerID) -> [ServerID] {
    servers.filter {
      $0 != id && !blockedLinks.contains([id, $0]) && !blockedLinks.contains([$0, id])
    }
  }

  func reachesQuorum(_ id: ServerID) -> Bool {
    Quorum(of: servers.count).isReached(by: reachablePeers(of: id).count + 1)
  }

  func isIsolated(_ id: ServerID) -> Bool {
    servers.allSatisfy {
      $0 == id || (blockedLinks.contains([id, $0]) && blockedLinks.contains([$0, id]))
    }
  }

  var hasUncommittedEntries: Bool { lastIndex(of: server) > commitIndex(of: server) }

  /// Whether the server's log has entries, or a snapshot, that its disk doesn't have yet.
  var hasUnsavedChanges: Bool {
    guard let state = states[server], let disk = diskStates[server] else { return false }
    return state.lastIndex != disk.lastIndex || state.baseIndex != disk.baseIndex
  }

  /// The entries that the event adds to the server's log in memory.
  var appendedEntries: [LogEntry] {
    traceEvent.before == nil ? [] : (traceEvent.log?.appended ?? [])
  }

  /// The number of entries that the event removes from the end of the server's log.
  var truncatedCount: Int {
    guard let before = traceEvent.before, let change = traceEvent.log else { return 0 }
    return max(0, before.lastIndex.number - change.lastCommonIndex.number)
  }

  /// The server's commit index after the event.
  var newCommitIndex: Int { traceEvent.after?.commitIndex?.number ?? commitIndex(of: server) }

  func sendsMessage(_ number: Int?) -> Bool {
    traceEvent.kind == .sent && traceEvent.number == number
  }

  /// The reply to a vote request, if the server sends one.
  var voteReply: RequestVote.Reply? {
    guard traceEvent.kind == .sent else { return nil }
    return traceEvent.message?.base as? RequestVote.Reply
  }

  /// Whether a client gets this response. The trace records responses only as text.
  func hasResponse(_ answer: KeyValue.Response) -> Bool { hasOutcome(.applied(answer)) }

  func hasOutcome(_ outcome: Contracts.Outcome) -> Bool {
    guard traceEvent.kind == .answered else { return false }
    return traceEvent.text == Trace.describeResponse(server, Command(command), outcome)
  }
}

/// A part of a run during which a condition holds for one server.
struct Period: Sendable {
  let server: ServerID
  let start: RecordedEvent
  let events: [RecordedEvent]
  /// The rest of the run, which is empty if the period never ends.
  let laterEvents: [RecordedEvent]

  init(_ server: ServerID, _ range: Range<Int>, events: [RecordedEvent]) {
    self.server = server
    self.start = events[range.lowerBound]
    self.events = Array(events[range])
    self.laterEvents = Array(events[range.upperBound...])
  }

  var wasLeader: Bool { start.states[server]?.role == Role.leader }
  var wasFollower: Bool { start.states[server]?.role == Role.follower }
  var milliseconds: Int {
    (laterEvents.first ?? events.last ?? start).milliseconds - start.milliseconds
  }

  /// Whether the server was the leader, and another server was elected during the period.
  var isLeaderReplaced: Bool { wasLeader && events.elections.contains { $0.server != server } }

  /// Whether entries were committed during the period, and the server commits them afterward.
  var catchesUp: Bool {
    guard let missedIndex = events.commits.last?.newCommitIndex else { return false }
    return laterEvents.at(server).contains { $0.newCommitIndex >= missedIndex }
  }

  /// Whether the commands that the server accepted during the period are later overwritten.
  var losesWrites: Bool {
    guard let first = events.at(server).writes.first else { return false }
    let indexBeforeWrites = first.lastIndex(of: server)
    return laterEvents.at(server).truncations.contains {
      $0.lastIndex(of: server) - $0.truncatedCount <= indexBeforeWrites
    }
  }
}

extension Array where Element == RecordedEvent {
  func all(_ kind: Trace.Kind) -> [RecordedEvent] { filter { $0.traceEvent.kind == kind } }
  func at(_ server: ServerID) -> [RecordedEvent] { filter { $0.server == server } }

  /// The events in which a server takes on a role.
  func transitions(to role: Role) -> [RecordedEvent] {
    all(.roleChanged).filter { $0.traceEvent.detail == role.rawValue }
  }

  var elections: [RecordedEvent] { transitions(to: .leader) }
  var candidacies: [RecordedEvent] { transitions(to: .candidate) }
  var truncations: [RecordedEvent] { filter { $0.truncatedCount > 0 } }
  var rejections: [RecordedEvent] { all(.answered).filter { $0.traceEvent.outcome == .rejected } }
  var proposals: [RecordedEvent] { all(.called).filter { $0.traceEvent.detail == "propose" } }

  /// The events in which a leader appends to its own log.
  var writes: [RecordedEvent] { filter { $0.isLeader && !$0.appendedEntries.isEmpty } }

  /// The events in which a leader advances its commit index.
  var commits: [RecordedEvent] {
    filter { $0.isLeader && $0.newCommitIndex > $0.commitIndex(of: $0.server) }
  }

  /// The events in which a client learns that its write was applied.
  var acknowledgments: [RecordedEvent] {
    filter {
      $0.hasResponse(.done) || $0.hasResponse(.swapped(true)) || $0.hasResponse(.swapped(false))
    }
  }

  /// The size of the largest group of events that happen at the same instant.
  var largestBurst: Int {
    var counts: [Int64: Int] = [:]
    for event in self { counts[event.traceEvent.time, default: 0] += 1 }
    return counts.values.max() ?? 0
  }
}
