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
  /// A new partition is recorded as a heal followed by a `cut` per link. The intermediate states
  /// never affect a message, and they would split one period of isolation into several.
  let moments: [Moment]

  init(command: String, trace: Trace, narration: String) {
    let servers: [ServerID] = (1...trace.header.servers).map { ServerID($0) }
    var events: [Moment] = []
    var states: [ServerID: Trace.State] = [:]
    var diskStates: [ServerID: Trace.State] = [:]
    var blockedLinks: Set<[ServerID]> = []
    for event in trace.events {
      let id = event.server ?? ServerID(0)
      if event.kind == .cut, let peer = event.peer { blockedLinks.insert([id, peer]) }
      if event.kind == .healed { blockedLinks = [] }
      if event.kind == .cut || event.kind == .healed { continue }
      events.append(
        Moment(
          event: event, position: events.count, server: id, servers: servers, states: states,
          disks: diskStates, cuts: blockedLinks))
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
    self.moments = events
  }

  func before(_ event: Moment) -> [Moment] { Array(moments[..<event.position]) }
  func after(_ event: Moment) -> [Moment] { Array(moments[(event.position + 1)...]) }

  var crashes: [Period] { periods(from: .crashed, to: .started) }
  var isolations: [Period] { periods(where: { event, id in event.isIsolated(id) }) }

  /// Returns the periods from each `first` event to the same server's next `last` event.
  func periods(from first: Trace.Kind, to last: Trace.Kind) -> [Period] {
    var found: [Period] = []
    for start in moments.all(first) {
      let end = after(start).at(start.server).all(last).first?.position ?? moments.count
      found.append(Period(start.server, start.position..<end, of: moments))
    }
    return found
  }

  /// Returns each server's maximal periods during which `condition` holds.
  func periods(where condition: (Moment, ServerID) -> Bool) -> [Period] {
    var found: [Period] = []
    for id in servers {
      var start = 0
      for end in 0...moments.count {
        if end < moments.count, condition(moments[end], id) { continue }
        if start < end { found.append(Period(id, start..<end, of: moments)) }
        start = end + 1
      }
    }
    return found
  }
}

/// An event, together with the state of the cluster just before it.
struct Moment: Sendable {
  let event: Trace.Event
  /// The index in `RecordedRun.events`.
  let position: Int
  /// The server that the event happened to, or S0 if it concerns the whole network.
  let server: ServerID
  let servers: [ServerID]
  /// The in-memory state of each server that is up.
  let states: [ServerID: Trace.State]
  /// The durable state of each server that has saved anything.
  let disks: [ServerID: Trace.State]
  /// The links that are down, each as `[sender, receiver]`.
  let cuts: Set<[ServerID]>

  var milliseconds: Int { Int(event.time / 1_000_000) }
  var command: String { event.command ?? "" }
  var term: Int { term(of: server) }
  var isLeader: Bool { states[server]?.role == Role.leader }

  func term(of id: ServerID) -> Int { states[id]?.term.number ?? 0 }
  func lastIndex(of id: ServerID) -> Int { states[id]?.lastIndex.number ?? 0 }
  func commitIndex(of id: ServerID) -> Int { states[id]?.commitIndex?.number ?? 0 }

  /// The servers that `id` can exchange messages with in both directions.
  func peers(of id: ServerID) -> [ServerID] {
    servers.filter { $0 != id && !cuts.contains([id, $0]) && !cuts.contains([$0, id]) }
  }

  func reachesQuorum(_ id: ServerID) -> Bool {
    Quorum(of: servers.count).isReached(by: peers(of: id).count + 1)
  }

  func isIsolated(_ id: ServerID) -> Bool {
    servers.allSatisfy { $0 == id || (cuts.contains([id, $0]) && cuts.contains([$0, id])) }
  }

  var hasUncommittedEntries: Bool { lastIndex(of: server) > commitIndex(of: server) }

  /// Whether the server's log has entries, or a snapshot, that its disk doesn't have yet.
  var hasUnsavedChanges: Bool {
    guard let state = states[server], let disk = disks[server] else { return false }
    return state.lastIndex != disk.lastIndex || state.baseIndex != disk.baseIndex
  }

  /// The entries that the event adds to the server's log in memory.
  var appended: [LogEntry] { event.before == nil ? [] : (event.log?.appended ?? []) }

  /// The number of entries that the event removes from the end of the server's log.
  var truncated: Int {
    guard let before = event.before, let change = event.log else { return 0 }
    return max(0, before.lastIndex.number - change.kept.number)
  }

  /// The server's commit index after the event.
  var newCommitIndex: Int { event.after?.commitIndex?.number ?? commitIndex(of: server) }

  func sends(_ number: Int?) -> Bool { event.kind == .sent && event.number == number }

  /// The reply to a vote request, if the server sends one.
  var vote: RequestVote.Reply? {
    guard event.kind == .sent else { return nil }
    return event.message?.base as? RequestVote.Reply
  }

  /// Whether a client gets this response. The trace records responses only as text.
  func answers(_ answer: KeyValue.Answer) -> Bool { reports(.applied(answer)) }

  func reports(_ outcome: Contracts.Outcome) -> Bool {
    guard event.kind == .answered else { return false }
    return event.sentence == Trace.describeResponse(server, Command(command), outcome)
  }
}

/// A part of a run during which a condition holds for one server.
struct Period: Sendable {
  let server: ServerID
  let start: Moment
  let during: [Moment]
  /// The rest of the run, which is empty if the period never ends.
  let after: [Moment]

  init(_ server: ServerID, _ range: Range<Int>, of events: [Moment]) {
    self.server = server
    self.start = events[range.lowerBound]
    self.during = Array(events[range])
    self.after = Array(events[range.upperBound...])
  }

  var wasLeader: Bool { start.states[server]?.role == Role.leader }
  var wasFollower: Bool { start.states[server]?.role == Role.follower }
  var milliseconds: Int { (after.first ?? during.last ?? start).milliseconds - start.milliseconds }

  /// Whether the server was the leader, and another server was elected during the period.
  var replacesLeader: Bool { wasLeader && during.elections.contains { $0.server != server } }

  /// Whether entries were committed during the period, and the server commits them afterward.
  var catchesUp: Bool {
    guard let missedIndex = during.commits.last?.newCommitIndex else { return false }
    return after.at(server).contains { $0.newCommitIndex >= missedIndex }
  }

  /// Whether the server accepted commands during the period that are later overwritten.
  var losesWrites: Bool {
    guard let first = during.at(server).writes.first else { return false }
    let indexBeforeWrites = first.lastIndex(of: server)
    return after.at(server).truncations.contains {
      $0.lastIndex(of: server) - $0.truncated <= indexBeforeWrites
    }
  }
}

extension Array where Element == Moment {
  func all(_ kind: Trace.Kind) -> [Moment] { filter { $0.event.kind == kind } }
  func at(_ server: ServerID) -> [Moment] { filter { $0.server == server } }

  /// The events in which a server takes on a role.
  func becoming(_ role: Role) -> [Moment] { all(.role).filter { $0.event.detail == role.rawValue } }

  var elections: [Moment] { becoming(.leader) }
  var candidacies: [Moment] { becoming(.candidate) }
  var truncations: [Moment] { filter { $0.truncated > 0 } }
  var refusals: [Moment] { all(.answered).filter { $0.event.detail == "refused" } }
  var proposals: [Moment] { all(.called).filter { $0.event.detail == "propose" } }

  /// The events in which a leader appends to its own log.
  var writes: [Moment] { filter { $0.isLeader && !$0.appended.isEmpty } }

  /// The events in which a leader advances its commit index.
  var commits: [Moment] {
    filter { $0.isLeader && $0.newCommitIndex > $0.commitIndex(of: $0.server) }
  }

  /// The events in which a client learns that its write was applied.
  var acknowledgments: [Moment] {
    filter { $0.answers(.done) || $0.answers(.swapped(true)) || $0.answers(.swapped(false)) }
  }

  /// The size of the largest group of events that happen at the same instant.
  var largestBurst: Int {
    var counts: [Int64: Int] = [:]
    for event in self { counts[event.event.time, default: 0] += 1 }
    return counts.values.max() ?? 0
  }
}
