internal import Contracts
internal import Raft
internal import RaftTesting
internal import Simulator

/// A model of the servers other than S1, which is the server under test.
///
/// It doesn't simulate them individually. It tracks only the current leader's log and what's
/// committed, and allows whatever Leader Completeness allows. S2 to S5 are a quorum in every
/// configuration, so they can elect leaders and commit entries without S1.
struct RestOfCluster {
  /// What the clients send. Reads leave the store unchanged, and sessions add other state to it.
  enum Workload { case writes, reads, sessions }

  static let initialConfiguration: [ServerID] = [1, 2, 3, 4, 5]
  /// The servers that join and leave.
  static let transientServers: [ServerID] = [1, 6, 7]
  static let keys: [String] = ["x", "y", "z"]

  /// The most recent leader, which may be S1, and its term and log.
  private(set) var leader: ServerID = 2
  private(set) var term: Term = 1
  var log: [LogEntry] = []
  /// The number of entries that are committed, whether or not any server knows it.
  var committedCount: Int = 0
  /// The number of entries that the leader knows to be committed.
  var leaderCommit: Int = 0
  var highestTerm: Term = 1
  /// The logs of earlier leaders, which some servers may still hold.
  private(set) var pastLogs: [[LogEntry]] = []
  var workload: Workload = .writes
  private var commandCount: Int = 0

  /// Returns whether a server with this log could win an election.
  func isComplete(_ candidate: [LogEntry]) -> Bool {
    candidate.starts(with: log.prefix(committedCount))
  }

  /// Elects a server other than S1, whose log may lack any uncommitted entries.
  mutating func electOtherLeader(using rng: inout SeededGenerator) {
    let source = rng.oneIn(3) ? rng.pick(from: pastLogs.filter(isComplete) + [log]) : log
    let length = rng.pick(committedCount, source.count, rng.int(in: committedCount...source.count))
    elect(
      rng.pick(from: [2, 3, 4, 5].filter { $0 != leader }), in: highestTerm.next,
      with: Array(source.prefix(length)))
    leaderCommit = rng.pick(committedCount, rng.int(in: 0...committedCount))
  }

  mutating func elect(_ winner: ServerID, in newTerm: Term, with winnerLog: [LogEntry]) {
    pastLogs.append(log)
    (leader, term, highestTerm, log) = (winner, newTerm, max(highestTerm, newTerm), winnerLog)
  }

  /// Returns a command that differs from all earlier ones.
  mutating func makeCommand(using rng: inout SeededGenerator) -> Command {
    commandCount += 1
    let (key, value) = (rng.pick(from: Self.keys), "\(commandCount)")
    let operation: KeyValue.Operation =
      rng.oneIn(5)
      ? .compareAndSet(key: key, expected: nil, value: value) : .put(key: key, value: value)
    return operation.command
  }

  /// Returns a command from the workload, for a leader other than S1.
  mutating func makeOtherCommand(using rng: inout SeededGenerator) -> Command {
    if workload == .reads { return KeyValue.Operation.get(key: "x").command }
    guard workload == .sessions, rng.oneIn(2) else { return makeCommand(using: &rng) }
    commandCount += 1
    let key = rng.pick(from: Self.keys)
    let read = SessionCommand(
      clientID: rng.pick(1, 1, 2), sequenceNumber: commandCount, lowestInFlight: commandCount,
      .get(key: key))
    return rng.pick(
      ClientRequest.register.command, ClientRequest.command(read).command,
      KeyValue.Operation.delete(key: key).command)
  }

  /// Has the leader append a single-server change, if the rules of step 10.3 allow one.
  mutating func appendChange(using rng: inout SeededGenerator) {
    guard log.term(at: leaderCommit) == term, !log.hasConfiguration(after: leaderCommit) else {
      return
    }
    let servers = log.configuration.toggling(rng.pick(from: Self.transientServers + [1]))
    log.append(LogEntry(term: term, command: Command(configuration: servers)))
  }

  /// Commits the leader's log up to `count`, if the commit rule allows it.
  mutating func commit(_ count: Int) {
    guard log.term(at: count) == term else { return }
    (committedCount, leaderCommit) = (max(committedCount, count), max(leaderCommit, count))
  }
}

/// An array of entries models a log that's never compacted. Its indexes start at 1, as in Raft.
extension [LogEntry] {
  func term(at index: Int) -> Term? {
    index == 0 ? 0 : indices.contains(index - 1) ? self[index - 1].term : nil
  }

  var lastTerm: Term { last?.term ?? 0 }

  func commonPrefixLength(with other: [LogEntry]) -> Int {
    zip(self, other).prefix { $0.term == $1.term }.count { _ in true }
  }

  var configuration: [ServerID] { configuration(at: count) }

  func configuration(at index: Int) -> [ServerID] {
    prefix(index).reversed().lazy.compactMap(\.command.configuration).first
      ?? RestOfCluster.initialConfiguration
  }

  func hasConfiguration(after index: Int) -> Bool {
    dropFirst(index).contains { $0.command.configuration != nil }
  }

  /// Returns a store that has applied the first `count` entries.
  func store<Store: StateMachine>(at count: Int, as _: Store.Type) -> Store {
    var store = Store()
    for entry in prefix(count) { _ = store.apply(entry.command) }
    return store
  }
}

extension [ServerID] {
  func toggling(_ id: ServerID) -> [ServerID] {
    contains(id) ? filter { $0 != id } : (self + [id]).sorted()
  }

  func isQuorum(_ voters: some Sequence<ServerID>) -> Bool {
    2 * voters.count(where: contains) > count
  }
}
