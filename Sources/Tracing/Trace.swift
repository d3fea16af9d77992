public import Contracts
public import Raft

/// What happened in a cluster, event by event, whether the simulator or real processes ran it.
///
/// In a file it is JSON lines: first the header, then one line for each event, in order. Every
/// object has its keys sorted, so that the same run gives the same bytes. Servers, terms and
/// indices are the numbers of the paper; times are nanoseconds since the run began. Pictures and
/// diagrams are made of a trace and of nothing else.
///
///     {"chapter":3,"scenario":"none","seed":1,"servers":3,"version":1}
///     {"after":{…},"kind":"started","log":{…},"server":1,"time":0}
public struct Trace: Hashable, Sendable {
  /// What was run, so that it can be run again.
  public struct Header: Hashable, Codable, Sendable {
    /// The version of this format. A reader refuses those that it does not know.
    public var version = Trace.version
    public var chapter: Int
    public var servers: Int
    /// Nil where nothing was left to chance.
    public var seed: UInt64?
    /// What goes wrong, by the name that `simulate N --faults` takes, or how the run began.
    public var scenario: String
    /// The command that plays it again, if there is one.
    public var command: String?
    /// Whose server is the learner's, where the others are the reference's; else nil.
    public var seat: ServerID?

    public init(
      chapter: Int, servers: Int, seed: UInt64?, scenario: String, command: String? = nil,
      seat: ServerID? = nil
    ) {
      self.command = command
      self.seat = seat
      self.chapter = chapter
      self.servers = servers
      self.seed = seed
      self.scenario = scenario
    }
  }

  public static let version = 1

  public var header: Header
  public var events: [Event]

  public init(header: Header, events: [Event]) {
    self.header = header
    self.events = events
  }
}

extension Trace {
  /// One thing that happened. Which of the parts are there depends on the kind.
  public struct Event: Hashable, Codable, Sendable {
    public var time: Int64
    public var kind: Kind
    /// The server to which it happened: a message's sender where it is sent, and its receiver where
    /// it arrives or is lost; nil where it concerns the whole network.
    public var server: ServerID?
    /// The server at the other end.
    public var peer: ServerID?
    /// The message's number, counted over the run: a copy keeps it, and a rule called for a
    /// message, or broken by it, names it. Of a command, the number of its client.
    public var number: Int?
    /// The number of the request that this message answers.
    public var answers: Int?
    /// What was sent, or what a rule that was called replied; of a process that may be killed
    /// before it has told what it sent, what arrived of it.
    public var message: Message?
    /// A timer, and when it will elapse.
    public var timer: TimerKind?
    public var due: Int64?
    /// How much later everything arrives from now on that the server sends; 0 for no longer so.
    public var delay: Int64?
    /// The server before and after a rule was called, or its own conversations changed it. `after`
    /// is missing where nothing changed. `saved` has what the disk holds now.
    public var before: State?
    public var after: State?
    /// What changed in its log in between; for `saved`, in the log on the disk of a server that
    /// saves by itself.
    public var log: Log.Change?
    /// The last entry in the snapshot of its leader that the server has installed in between.
    public var installed: LogIndex?
    /// The votes that a leader was elected with.
    public var votes: [ServerID]?
    public var command: String?
    /// Of an entry that was proposed or applied.
    public var index: LogIndex?
    /// Why a message was lost, that a client was refused, or which rule was called or broken.
    public var word: String?
    /// The sentence about it that a person reads.
    public var sentence: String?

    // Inlinable, so that it is optimized in clusters, which record millions of events.
    @inlinable public init(
      at time: Int64 = 0, _ kind: Kind, _ server: ServerID? = nil, peer: ServerID? = nil,
      number: Int? = nil, _ fill: (inout Event) -> Void = { _ in }
    ) {
      self.time = time
      self.kind = kind
      self.server = server
      self.peer = peer
      self.number = number
      fill(&self)
    }
  }

  public enum Kind: String, Hashable, Codable, Sendable, CaseIterable {
    /// A life begins, with `after` and the whole `log`; it ends; it stands still and goes on.
    case started, crashed, paused, resumed
    /// The way from `server` to `peer` is cut; every way is open; `sentence` describes how the
    /// whole network, or what `server` sends, is delayed or lost.
    case cut, healed, conditions
    /// A message leaves; arrives; is copied by the network; is lost, and `word` says why.
    case sent, delivered, duplicated, lost
    /// No reply to the message came in time.
    case unreachable
    case timerSet, timerStopped, timerFired, timerElapsed
    /// A rule was called: `word` says which, and `message` what it replied.
    case called
    /// What rules changed that the server's own conversations called.
    case changed
    /// The server took up the role of `after`.
    case role
    case saved
    /// A client hands over a command; hears what became of it; an entry is handed on.
    case submitted, answered, applied
    case consumerBlocked, consumerUnblocked
    /// The server did to its host what it must not: `sentence` says what.
    case misuse
    /// An invariant does not hold any more: `word` is its name, and `number` the message with which
    /// it broke, where there is one.
    case broken
    /// The run is judged: `word` is the rule of the step, by its id.
    case failed
    /// From here on the trace has no events of the server: `sentence` says why.
    case untold
  }

  /// A server as far as one look shows it.
  public struct State: Hashable, Codable, Sendable {
    public var term: Term
    public var votedFor: ServerID?
    /// Nil of a disk, which knows nothing of roles; so the two indices after it.
    public var role: Role?
    public var commitIndex: LogIndex?
    public var lastApplied: LogIndex?
    public var lastIndex: LogIndex
    public var lastTerm: Term
    /// The last entry that is in a snapshot, and no longer in the log; nil where there is none.
    public var baseIndex: LogIndex?

    public init(
      term: Term, votedFor: ServerID?, role: Role?, commitIndex: LogIndex?,
      lastApplied: LogIndex?, lastIndex: LogIndex, lastTerm: Term, baseIndex: LogIndex? = nil
    ) {
      self.term = term
      self.votedFor = votedFor
      self.role = role
      self.commitIndex = commitIndex
      self.lastApplied = lastApplied
      self.lastIndex = lastIndex
      self.lastTerm = lastTerm
      self.baseIndex = baseIndex
    }

    public init(_ report: ServerReport) {
      self.init(
        term: report.currentTerm, votedFor: report.votedFor, role: report.role,
        commitIndex: report.commitIndex, lastApplied: report.lastApplied,
        lastIndex: report.log.lastIndex, lastTerm: report.log.lastTerm,
        baseIndex: Self.base(of: report.log))
    }

    /// What a disk holds.
    public init(_ disk: PersistentState) {
      self.init(
        term: disk.currentTerm, votedFor: disk.votedFor, role: nil, commitIndex: nil,
        lastApplied: nil, lastIndex: disk.log.lastIndex, lastTerm: disk.log.lastTerm,
        baseIndex: Self.base(of: disk.log))
    }

    private static func base(of log: Log) -> LogIndex? { log.baseIndex > 0 ? log.baseIndex : nil }
  }

  /// What became of `earlier`, with its commands as traces hold them; nil where nothing changed.
  public static func change(of log: Log, since earlier: Log) -> Log.Change? {
    let change = log.changes(since: earlier)
    guard change.kept < earlier.lastIndex || !change.appended.isEmpty else { return nil }
    return Log.Change(kept: change.kept, appended: change.appended.map(abbreviated))
  }

  public static func abbreviated(_ entry: LogEntry) -> LogEntry {
    LogEntry(term: entry.term, command: Command(abbreviated(entry.command)))
  }

  /// A command as traces hold it: at most 60 characters.
  public static func abbreviated(_ command: Command) -> String {
    command.text.utf8.count <= 60 ? command.text : String(command.text.prefix(59)) + "…"
  }
}

extension Trace {
  /// A message as a trace keeps it: of many entries, the first ten; of a snapshot, no contents.
  ///
  /// In a file it has a kind, and its parts under the paper's names.
  public struct Message: Hashable, Sendable {
    private let message: AnyMessage
    /// How many entries it brings; nil where it is nothing that brings entries.
    public let count: Int?

    public init(_ message: any RaftMessage) {
      guard let request = message as? AppendEntries else {
        let short = (message as? InstallSnapshot)?.withoutContents
        (self.message, count) = (AnyMessage(short ?? message), nil)
        return
      }
      count = request.entries.count
      guard !request.entries.isEmpty else {
        self.message = AnyMessage(message)
        return
      }
      self.message = AnyMessage(
        AppendEntries(
          term: request.term, leaderID: request.leaderID, prevLogIndex: request.prevLogIndex,
          prevLogTerm: request.prevLogTerm,
          entries: request.entries.prefix(10).map(Trace.abbreviated),
          leaderCommit: request.leaderCommit))
    }

    public var base: any RaftMessage { message.base }
    public var term: Term { message.term }
    public var kind: AnyMessage.Kind { message.kind }

    /// Whether it is an AppendEntries without entries.
    public var isHeartbeat: Bool { count == 0 }
  }
}

extension InstallSnapshot {
  fileprivate var withoutContents: InstallSnapshot {
    InstallSnapshot(
      term: term, leaderID: leaderID,
      snapshot: Snapshot(
        lastIncludedIndex: snapshot.lastIncludedIndex, lastIncludedTerm: snapshot.lastIncludedTerm,
        servers: snapshot.servers, contents: []))
  }
}

extension Trace.Message: Codable {
  private enum CodingKeys: CodingKey { case count }

  public init(from decoder: any Decoder) throws {
    message = try AnyMessage(from: decoder)
    count = try decoder.container(keyedBy: CodingKeys.self).decodeIfPresent(
      Int.self, forKey: .count)
  }

  public func encode(to encoder: any Encoder) throws {
    try message.encode(to: encoder)
    var parts = encoder.container(keyedBy: CodingKeys.self)
    try parts.encodeIfPresent(count, forKey: .count)
  }
}
