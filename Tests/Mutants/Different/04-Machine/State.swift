import Contracts
import Raft

/// A thin shell around `Machine` (in Elections.swift), which makes every decision and has no side
/// effects.
///
/// Each handler passes an event to the machine and performs the resulting effects in order, without
/// suspending. A leader runs one send loop (a `Pump`) per peer until it steps down.
/// Each vote request gets its own task.
public actor State: ReplicationContract {
  private var machine: Machine
  private let network: any Network
  private let electionTimer: any RestartableTimer
  private let heartbeatTimer: any RestartableTimer

  public private(set) var store = KeyValueStore()
  public nonisolated let commits: AsyncStream<CommittedEntry>
  private let commitSink: AsyncStream<CommittedEntry>.Continuation

  private var clients: [Receipt: CheckedContinuation<Outcome, Never>] = [:]
  private var voteTasks: [Task<Void, Never>] = []
  private var pumps: [ServerID: Pump] = [:]

  private struct Receipt: Hashable {
    let index: LogIndex
    let term: Term
  }

  private struct Pump {
    let mailbox: AsyncStream<AppendEntries>.Continuation
    let task: Task<Void, Never>
  }

  public init(_ setup: ServerSetup) {
    let saved = setup.persistedState
    machine = Machine(id: setup.id, peers: setup.peers, restoring: saved)
    network = setup.network
    electionTimer = setup.electionTimer
    heartbeatTimer = setup.heartbeatTimer
    (commits, commitSink) = AsyncStream.makeStream()
  }

  public var report: ServerReport { machine.report }
  public func observe(_ term: Term) { perform(machine.observe(term)) }

  public func isUpToDate(_ request: RequestVote) -> Bool { machine.isUpToDate(request) }

  public func receive(_ request: RequestVote) -> RequestVote.Reply {
    let (reply, effects) = machine.receive(request)
    perform(effects)
    return reply
  }

  public func receive(_ request: AppendEntries) -> AppendEntries.Reply {
    let (reply, effects) = machine.receive(request)
    perform(effects)
    return reply
  }

  public func becomeCandidate() -> RequestVote {
    let (request, effects) = machine.becomeCandidate()
    perform(effects)
    return request
  }

  public func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote) {
    perform(machine.receive(reply, from: peer, to: request))
  }

  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    perform(machine.receive(reply, from: peer, to: request))
  }

  public func propose(_ command: Command) -> ProposalResult {
    let (proposal, effects) = machine.propose(command)
    perform(effects)
    return proposal
  }

  public func makeAppendEntries(for peer: ServerID) -> AppendEntries {
    machine.makeAppendEntries(for: peer)
  }

  public func advanceCommitIndex() { perform(machine.advanceCommitIndex()) }
  public func electionTimeoutElapsed() async {
    guard !machine.isLeader else { return }
    let request = becomeCandidate()
    // A server with no peers has already won.
    for peer in machine.peers {
      voteTasks.append(
        Task {
          guard let reply = try? await network.send(request, to: peer) else { return }
          receive(reply, from: peer, to: request)
        })
    }
  }

  public func heartbeatIntervalElapsed() async { perform(machine.heartbeatIntervalElapsed()) }

  public func submit(_ command: Command) async -> Outcome {
    let (proposal, effects) = machine.propose(command)
    switch proposal {
    case .refused(let leader): return .refused(leader: leader)
    case .accepted(let index, let term):
      // The effects may apply the entry, so register the client first.
      return await withCheckedContinuation { client in
        clients[Receipt(index: index, term: term)] = client
        perform(effects)
      }
    }
  }
  private func perform(_ effects: [Effect]) {
    for effect in effects {
      switch effect {
      case .restartElectionTimer: electionTimer.restart()
      case .stopElectionTimer: electionTimer.stop()
      case .restartHeartbeatTimer: heartbeatTimer.restart()
      case .fireHeartbeatTimer: heartbeatTimer.fire()
      case .endElection:
        for task in voteTasks { task.cancel() }
        voteTasks = []
      case .beginLeading: for peer in machine.peers { pumps[peer] = pump(to: peer) }
      case .endLeading: endLeading()
      case .send(let request, let peer): pumps[peer]?.mailbox.yield(request)
      case .apply(let commit):
        commitSink.yield(commit)
        let answer = store.apply(commit.command)
        clients.removeValue(forKey: Receipt(index: commit.index, term: commit.term))?
          .resume(returning: .applied(answer))
      }
    }
  }

  private func endLeading() {
    for pump in pumps.values {
      pump.mailbox.finish()
      pump.task.cancel()
    }
    pumps = [:]
    let abandoned = clients.values
    clients = [:]
    for client in abandoned { client.resume(returning: .unknown) }
  }

  private func pump(to peer: ServerID) -> Pump {
    let (requests, mailbox) = AsyncStream<AppendEntries>.makeStream()
    let task = Task {
      await withDiscardingTaskGroup { group in
        for await request in requests {
          group.addTask {
            guard let reply = try? await self.network.send(request, to: peer) else { return }
            await self.receive(reply, from: peer, to: request)
          }
        }
      }
    }
    return Pump(mailbox: mailbox, task: task)
  }
}

/// An action that the actor must perform, in order, before the next event.
enum Effect: Equatable {
  case restartElectionTimer, stopElectionTimer, restartHeartbeatTimer, fireHeartbeatTimer
  case endElection
  case beginLeading, endLeading
  case send(AppendEntries, to: ServerID)
  case apply(CommittedEntry)
}

/// A log stored as runs of entries. Terms never decrease, so each term has at most one run.
struct RunLengthLog {
  private struct Run {
    let term: Term
    let first: LogIndex
    var commands: [Command]
    var last: LogIndex { LogIndex(first.number + commands.count - 1) }
  }

  private var runs: [Run] = []
  private(set) var saved = Log()

  init(_ log: Log) {
    for entry in log.entries { appendToRuns(entry) }
    saved = log
  }

  var lastIndex: LogIndex { runs.last?.last ?? 0 }
  var lastTerm: Term { runs.last?.term ?? 0 }

  mutating func append(_ entry: LogEntry) {
    appendToRuns(entry)
    saved.append(entry)
  }

  private mutating func appendToRuns(_ entry: LogEntry) {
    if lastTerm == entry.term, !runs.isEmpty {
      runs[runs.count - 1].commands.append(entry.command)
    } else {
      runs.append(Run(term: entry.term, first: lastIndex.next, commands: [entry.command]))
    }
  }

  mutating func truncate(after index: LogIndex) {
    while let run = runs.last, run.last > index {
      if run.first > index {
        runs.removeLast()
      } else {
        runs[runs.count - 1].commands.removeLast(run.last.number - index.number)
      }
    }
    saved.truncate(after: index)
  }

  private func position(of index: LogIndex) -> Int? {
    guard index >= 1, index <= lastIndex else { return nil }
    var (low, high) = (0, runs.count - 1)
    while low < high {
      let middle = (low + high + 1) / 2
      if runs[middle].first <= index { low = middle } else { high = middle - 1 }
    }
    return low
  }

  func term(at index: LogIndex) -> Term? {
    index == 0 ? 0 : position(of: index).map { runs[$0].term }
  }

  func firstIndex(of term: Term) -> LogIndex? { runs.last { $0.term == term }?.first }

  func entries(from start: LogIndex, through end: LogIndex) -> [LogEntry] {
    guard start <= end, var position = self.position(of: start) else { return [] }
    var found: [LogEntry] = []
    while position < runs.count, runs[position].first <= end {
      let run = runs[position]
      let low = max(start.number - run.first.number, 0)
      let high = min(end.number - run.first.number + 1, run.commands.count)
      found += run.commands[low..<high].map { LogEntry(term: run.term, command: $0) }
      position += 1
    }
    return found
  }

  func entries(from start: LogIndex) -> [LogEntry] {
    entries(from: start, through: min(LogIndex(start.number + 63), lastIndex))
  }

  func hint(at index: LogIndex) -> AppendEntries.ConflictHint {
    guard let position = position(of: index) else {
      return AppendEntries.ConflictHint(term: nil, firstIndex: lastIndex.next)
    }
    return AppendEntries.ConflictHint(term: runs[position].term, firstIndex: runs[position].first)
  }

  func nextIndex(from hint: AppendEntries.ConflictHint?, before index: LogIndex) -> LogIndex {
    guard let hint else { return max(1, index) }
    let shared = runs.last { $0.term == hint.term && $0.first < index }
    let position = shared.map { $0.last.next } ?? hint.firstIndex
    return max(1, min(position, index))
  }
}

extension State {
  public static func anyLogPuzzle() -> [PuzzleMove] {
    [
      .elect(3, asking: 2), .write(to: 3), .replicate(from: 3, to: 1),
      .elect(2, asking: 1), .write(to: 2), .replicate(from: 2, to: 3),
    ]
  }

  public static func longerLogPuzzle() -> [PuzzleMove] {
    [
      .elect(3, asking: 1), .write(to: 3), .write(to: 3),
      .write(to: 3), .elect(2, asking: 1), .write(to: 2),
      .write(to: 2), .replicate(from: 2, to: 1), .elect(3, asking: 2),
      .replicate(from: 3, to: 1),
    ]
  }

  public static func oldTermPuzzle() -> [PuzzleMove] {
    [
      .elect(2, asking: 1), .write(to: 2), .write(to: 2),
      .elect(3, asking: 1), .write(to: 3), .elect(2, asking: 1),
      .replicate(from: 2, to: 1), .elect(3, asking: 2), .replicate(from: 3, to: 2),
    ]
  }
}
