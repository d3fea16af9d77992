package import Contracts
package import Raft
package import RaftTesting

/// Three servers that do nothing but what a puzzle's moves tell them to.
package struct PuzzleCluster<Server: PuzzleServer>: Sendable {
  /// Enough to back up and then send one entry at a time. Only a buggy server needs more.
  private static var maxRoundTrips: Int { 100 }

  private var servers: [Server]
  private var commits: [PlayedMove.Commit] = []
  private var moveCount: Int = 0
  /// The number of writes so far, including those that no leader accepted.
  private var writeCount: Int = 0
  /// The current move's requests.
  private var exchanges: [PlayedMove.Exchange] = []

  /// - Parameter makeServer: Returns a new server, given its ID and its peers.
  package init(_ makeServer: (ServerID, [ServerID]) -> Server) {
    servers = PuzzleMove.servers.map { id in
      makeServer(id, PuzzleMove.servers.filter { $0 != id })
    }
  }

  private subscript(id: ServerID) -> Server {
    get { servers[id.number - 1] }
    set { servers[id.number - 1] = newValue }
  }

  /// Plays the moves in order, and stops after the first one that loses a committed entry.
  package mutating func play(_ moves: [PuzzleMove]) async -> [PlayedMove] {
    var played: [PlayedMove] = []
    for move in moves where played.last?.loss == nil { played.append(await play(move)) }
    return played
  }

  /// Plays a move whose server and peer are two different members of the cluster.
  package mutating func play(_ move: PuzzleMove) async -> PlayedMove {
    moveCount += 1
    exchanges = []
    let before: [ServerID: ServerReport] = await reports()
    let outcome: PlayedMove.Outcome =
      switch move {
      case .elect(let candidate, let voter): await elect(candidate, asking: voter)
      case .write(let leader): await write(to: leader)
      case .replicate(let leader, let peer): await replicate(from: leader, to: peer)
      }
    let after: [ServerID: ServerReport] = await reports()
    let loss: PlayedMove.Loss? = findLoss(from: before, to: after)
    recordCommits(in: after)
    return PlayedMove(
      number: moveCount, move: move, outcome: outcome, exchanges: exchanges, before: before,
      after: after, commits: commits, loss: loss)
  }

  // MARK: - Moves

  private mutating func elect(_ candidate: ServerID, asking voter: ServerID) async
    -> PlayedMove.Outcome
  {
    await self[candidate].observe(await self[voter].report.currentTerm)
    guard await !isLeader(candidate) else { return .alreadyLeader }
    let request: RequestVote = await self[candidate].becomeCandidate()
    // A server may reject every candidate while it knows of a leader, so let it forget that one.
    await self[voter].observe(request.term)
    let reply: RequestVote.Reply = await self[voter].receive(request)
    await self[candidate].receive(reply, from: voter, to: request)
    exchanges.append(PlayedMove.Exchange(entries: nil, isAccepted: reply.voteGranted))
    return await isLeader(candidate) ? .won : .rejected
  }

  private mutating func write(to leader: ServerID) async -> PlayedMove.Outcome {
    let write = PuzzleWrite(position: writeCount)
    writeCount += 1
    guard await isLeader(leader) else { return .notLeader }
    await self[leader].propose(write.command)
    return .appended(write)
  }

  private mutating func replicate(from leader: ServerID, to peer: ServerID) async
    -> PlayedMove.Outcome
  {
    guard await isLeader(leader) else { return .notLeader }
    for _ in 0..<Self.maxRoundTrips {
      let before: [ServerReport] = await [self[leader].report, self[peer].report]
      let request: AppendEntries = await self[leader].makeAppendEntries(for: peer)
      let reply: AppendEntries.Reply = await self[peer].receive(request)
      await self[leader].receive(reply, from: peer, to: request)
      exchanges.append(PlayedMove.Exchange(entries: request.entries, isAccepted: reply.success))
      guard await isLeader(leader) else { return .steppedDown }
      if await [self[leader].report, self[peer].report] == before { break }
    }
    return .replicated
  }

  // MARK: - Observing

  private func isLeader(_ id: ServerID) async -> Bool { await self[id].report.role == .leader }

  private func reports() async -> [ServerID: ServerReport] {
    var reports: [ServerID: ServerReport] = [:]
    for id in PuzzleMove.servers { reports[id] = await self[id].report }
    return reports
  }

  private func findLoss(from before: [ServerID: ServerReport], to after: [ServerID: ServerReport])
    -> PlayedMove.Loss?
  {
    for commit in commits {
      for id in PuzzleMove.servers where before[id]?.log[commit.index] == commit.entry {
        guard let log = after[id]?.log, !log.hasEntry(commit.index, term: commit.entry.term) else {
          continue
        }
        return PlayedMove.Loss(commit: commit, server: id)
      }
    }
    return nil
  }

  private mutating func recordCommits(in reports: [ServerID: ServerReport]) {
    for id in PuzzleMove.servers {
      guard let report = reports[id] else { continue }
      for index in stride(from: 1, through: min(report.commitIndex, report.log.lastIndex), by: 1) {
        guard let entry = report.log[index],
          !commits.contains(where: { $0.index == index && $0.entry == entry })
        else { continue }
        commits.append(PlayedMove.Commit(index: index, entry: entry, move: moveCount))
      }
    }
  }
}

extension ModelVariant {
  /// A new cluster of this variant's servers.
  package static var puzzleCluster: PuzzleCluster<ModelPuzzleServer<Self>> {
    PuzzleCluster(ModelPuzzleServer.init)
  }
}
