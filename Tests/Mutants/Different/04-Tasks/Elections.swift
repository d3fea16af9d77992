import Contracts
import Raft

extension State {
  public func observe(_ term: Term) {
    guard term > hardState.term else { return }
    hardState = HardState(term: term)
    follow(nil)
    electionTimer.restart()
  }

  func follow(_ leader: ServerID?) {
    phase = .following(leader: leader)
    let abandoned = clients
    clients = [:]
    for client in abandoned.values { client.resume(returning: .unknown) }
  }

  public func isUpToDate(_ request: RequestVote) -> Bool {
    if request.lastLogTerm == log.lastTerm { return request.lastLogIndex >= log.last }
    return request.lastLogTerm > log.lastTerm
  }

  public func receive(_ request: RequestVote) -> RequestVote.Reply {
    observe(request.term)
    let isEligible = request.term == hardState.term && isUpToDate(request)
    let isGranted = isEligible && [nil, request.candidateID].contains(hardState.votedFor)
    if isGranted {
      hardState.votedFor = request.candidateID
      electionTimer.restart()
    }
    return RequestVote.Reply(term: hardState.term, voteGranted: isGranted)
  }

  public func becomeCandidate() -> RequestVote {
    let term = hardState.term.next
    hardState = HardState(term: term, votedFor: id)
    phase = .campaigning(Ballots(own: id, term: term))
    electionTimer.restart()
    leadIfElected()
    return RequestVote(
      term: term, candidateID: id, lastLogIndex: log.last, lastLogTerm: log.lastTerm)
  }

  public func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote) {
    observe(reply.term)
    guard request.term == hardState.term, case .campaigning(var ballots) = phase else { return }
    ballots.replies[peer] = reply
    phase = .campaigning(ballots)
    leadIfElected()
  }

  func leadIfElected() {
    guard case .campaigning(let ballots) = phase, ballots.isMajority(of: servers) else { return }
    phase = .leading(Leadership(of: peers, lastIndex: log.last))
    electionTimer.stop()
    heartbeatTimer.fire()
  }

  public func electionTimeoutElapsed() async {
    if case .leading = phase { return }
    let request = becomeCandidate()
    for peer in peers {
      Task {
        guard let reply = try? await network.send(request, to: peer) else { return }
        receive(reply, from: peer, to: request)
      }
    }
  }
}

/// The vote replies that a candidate has collected, including its own vote.
struct Ballots {
  var replies: [ServerID: RequestVote.Reply]

  init(own id: ServerID, term: Term) {
    replies = [id: RequestVote.Reply(term: term, voteGranted: true)]
  }

  var voters: Set<ServerID> { Set(replies.filter(\.value.voteGranted).keys) }

  func isMajority(of servers: Int) -> Bool { 2 * voters.count > servers }
}

/// A log stored in an array, with a sentinel entry at index 0 so that lookups needn't be optional.
struct ArrayLog {
  private var entries: [LogEntry]
  private(set) var published: Log

  init(_ saved: Log) {
    entries = [LogEntry(term: 0, command: "")] + saved.entries
    published = saved
  }

  var last: LogIndex { LogIndex(entries.count - 1) }
  var lastTerm: Term { entries[entries.count - 1].term }

  subscript(index: LogIndex) -> LogEntry { entries[index.number] }

  func term(at index: LogIndex) -> Term? {
    entries.indices.contains(index.number) ? entries[index.number].term : nil
  }

  mutating func append(_ entry: LogEntry) {
    entries.append(entry)
    published.append(entry)
  }

  func batch(from index: LogIndex) -> [LogEntry] { Array(entries[index.number...].prefix(100)) }

  func conflict(with request: AppendEntries) -> AppendEntries.ConflictHint? {
    guard let term = term(at: request.prevLogIndex) else {
      return AppendEntries.ConflictHint(term: nil, firstIndex: last.next)
    }
    guard term != request.prevLogTerm else { return nil }
    let first = entries.firstIndex { $0.term == term }
    return AppendEntries.ConflictHint(term: term, firstIndex: LogIndex(first ?? 1))
  }

  mutating func merge(_ request: AppendEntries) {
    let start = request.prevLogIndex.number + 1
    let shared = zip(entries[start...], request.entries).prefix { $0.term == $1.term }.count
    let fresh = request.entries.dropFirst(shared)
    guard !fresh.isEmpty else { return }
    entries.removeSubrange((start + shared)...)
    published.truncate(after: LogIndex(start + shared - 1))
    for entry in fresh { append(entry) }
  }

  func lastCommon(before rejected: LogIndex, with conflict: AppendEntries.ConflictHint?) -> LogIndex
  {
    var index = rejected.number - 1
    if let conflict {
      let floor = conflict.firstIndex.number - 1
      index = min(index, last.number)
      while index > max(floor, 0), entries[index].term != conflict.term { index -= 1 }
    }
    return LogIndex(max(index, 0))
  }
}
