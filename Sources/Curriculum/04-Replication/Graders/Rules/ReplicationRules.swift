package import Contracts
internal import Curriculum03
internal import Raft
package import RaftTesting
package import Simulator

/// Generates test cases for the handlers in steps 4.1 through 4.7.
package enum ReplicationRules<Server: ReplicationContract>: HandlerChapter {
  package static var specification: Specification<Server> {
    // Test the commit rule in isolation before testing the handlers that call it.
    Specification(chapter: 4)
      .withHandler(
        ReplicationTransitions.advancingCommitIndex, step: 6, functions: ["advanceCommitIndex"]
      ) { _, server in
        server.advanceCommitIndex()
      }
      .withHandler(ReplicationTransitions.comparingLogs, step: 1) { $1.isUpToDate($0.request) }
      .withHandler(
        ReplicationTransitions.voting, step: 1, functions: ["receive(_: RequestVote)", "observe"]
      ) { $1.receive($0) }
      .withHandler(
        ReplicationTransitions.startingElection, step: { $0.isSingleServer ? 3 : 1 },
        functions: ["makeRequestVote", "didBecomeLeader"], carried: ["becomeCandidate"]
      ) { $1.becomeCandidate() }
      .withHandler(ReplicationTransitions.proposing, step: 2, functions: ["propose"]) {
        $1.propose($0)
      }
      // Counting votes belongs to chapter 3, but a winning vote runs step 4.3's `didBecomeLeader`.
      .withHandler(
        ReplicationTransitions.countingVotes, step: { $0.winsElection ? 3 : 0 },
        functions: ["didBecomeLeader"], carried: ["becomeLeader"]
      ) {
        $1.receive($0.reply, from: $0.peer, to: $0.request)
      }
      .withHandler(
        ReplicationTransitions.buildingRequests, step: 3, functions: ["makeAppendEntries"]
      ) {
        $1.makeAppendEntries(for: $0.peer)
      }
      .withHandler(
        ReplicationTransitions.receivingEntries, step: 4, functions: ["appendEntries"],
        carried: ["receive(_: AppendEntries)"]
      ) { $1.receive($0) }
      .withHandler(
        ReplicationTransitions.handlingReplies, step: 5,
        functions: ["receive(_: AppendEntries.Reply, from: ServerID, to: AppendEntries)"]
      ) {
        $1.receive($0.reply, from: $0.peer, to: $0.request)
      }
  }

  package static var lastStep: Int { 7 }

  package static var randomWalkStarts: [InitialState] {
    InitialState.withLogs.flatMap { starts in (0..<3).map { starts[starts.count * $0 / 3] } }
  }

  package static func generateCases(_ cases: inout TestCaseGenerator<Server>) {
    var explorer = ReplicationExplorer(cases)
    for starts in InitialState.withLogs {
      for (offset, start) in starts.enumerated() { explorer.explore(from: start, index: offset) }
    }
    cases = explorer.cases
  }

  /// Picks a step first and then one of its events, so that `AppendEntries` doesn't dominate.
  package static func randomEvent(
    after prefix: ExecutionPrefix, upTo maxStep: Int, using rng: inout SeededGenerator
  ) -> HandlerEvent? {
    let step = rng.int(in: 0...maxStep)
    let (server, history) = (prefix.report, prefix.history)
    let term = server.currentTerm
    guard !history.peers.isEmpty else {
      // A server with no peers wins as soon as it starts an election.
      let singleServerEvents: [(step: Int, event: HandlerEvent)] = [
        (3, .electionTimeout), (2, .propose()), (6, .advanceCommit),
      ]
      return singleServerEvents.filter { $0.step <= maxStep }.randomElement(using: &rng)?.event
    }
    let peer: Int = rng.nextIndex(below: history.peers.count)
    switch step {
    case 0:
      // A vote can make the server the leader, and that requires the code from step 4.3.
      guard maxStep >= 3, let election = history.elections.keys.max() else { return nil }
      let replies: [HandlerEvent.ReplyKind] = [
        .granted, .granted, .granted, .rejected(election), .rejected(max(election, term).next),
      ]
      return .voteReply(peer, in: election, rng.pick(from: replies))
    case 1:
      if server.role == .follower, Bool.random(using: &rng) { return .electionTimeout }
      return .requestVote(peer, in: Bool.random(using: &rng) ? term : term.next)
    case 2: return .propose()
    case 3: return .send(peer, isDelivered: rng.int(in: 0...3) > 0)
    case 4: return randomRequest(from: peer, term: term, history, using: &rng)
    case 5:
      let variants: [HandlerEvent.ReplyVariant] = [
        .plain, .plain, .plain, .withConflictHint, .higherTerm,
      ]
      return .appendReply(
        peer, requestsAgo: rng.int(in: 0...2),
        rng.pick(from: variants))
    default: return .advanceCommit
    }
  }

  /// Returns a request from a known leader, or from a peer that could win this term or the next.
  private static func randomRequest(
    from peer: Int, term: Term, _ history: ClusterHistory, using rng: inout SeededGenerator
  ) -> HandlerEvent? {
    var term = Bool.random(using: &rng) ? term : term.next
    var model = history.cluster
    if let pastTerm = model.leaderTerms.keys.sorted().randomElement(using: &rng),
      Bool.random(using: &rng)
    {
      term = pastTerm
    }
    let leader = model.leaderTerms[term].map { history.peers.firstIndex(of: $0.leader) } ?? peer
    let newCommands = rng.int(in: 0...2)
    guard let leader, model.elect(history.peers[leader], term: term, voters: history.peers),
      model.propose(count: newCommands, term: term),
      let end = model.leaderTerms[term]?.log.lastIndex.number
    else { return nil }
    let previous = rng.int(in: 0...end)
    let commits: [HandlerEvent.LeaderCommit] = [.nothing, .known, .all]
    return .appendEntries(
      leader: leader, term: term, newCommands: newCommands, previous: LogIndex(previous),
      count: rng.int(in: 0...end - previous),
      commit: rng.pick(from: commits))
  }
}

// MARK: - Histories of small clusters

extension InitialState {
  /// Initial states with up to two earlier leaders and up to four entries, grouped by cluster size.
  static let withLogs = (1...5).map(withLogs)

  private static func withLogs(servers: Int) -> [InitialState] {
    let fresh = [InitialState(servers: servers)]
    guard servers <= 3 else {
      return fresh + largeClusters(servers: servers) + (servers == 5 ? figure7 + figure8 : [])
    }
    let firstTerms = leaderHistories(term: 1, servers: servers)
    let secondTerms =
      leaderHistories(term: 2, servers: servers) + voteHistories(term: 2, servers: servers)
    var seen: Set<[ServerReport]> = []
    let histories =
      voteHistories(term: 1, servers: servers).map { [$0] } + firstTerms.map { [$0] }
      + firstTerms.flatMap { firstTerm in secondTerms.map { [firstTerm, $0] } }
    return fresh
      + histories.filter { past in
        ModelCluster(size: servers, pastTerms: past).map { seen.insert($0.disks).inserted } ?? false
      }.map { InitialState(servers: servers, pastTerms: $0) }
  }

  /// Returns the ways that a term can play out: who leads it, and which servers get its entries.
  private static func leaderHistories(term: Term, servers: Int) -> [PastTerm] {
    // Each item lists a leader and its possible outcomes. An outcome maps peers to last indexes.
    let leaders: [(Int, [[Int: LogIndex]])] =
      switch servers {
      case 1: [(1, [[:]])]
      case 2: [(1, [[:], [2: 9]]), (2, [[:], [1: 1], [1: 9]])]
      default:
        [
          (1, [[:], [2: 9], [3: 9]]), (2, [[:], [1: 1], [1: 9], [3: 9], [1: 9, 3: 9]]),
          (3, [[:], [1: 9]]),
        ]
      }
    return leaders.flatMap { leader, outcomes in
      outcomes.flatMap { lastIndexes in
        (1...2).map { .elected(term, leader: leader, commands: $0, matchIndex: lastIndexes) }
      }
    }
  }

  private static func voteHistories(term: Term, servers: Int) -> [PastTerm] {
    servers > 1 ? [.vote(term, for: 2)] : []
  }

  /// Returns initial states for a larger cluster. A few are enough to test the quorum size.
  private static func largeClusters(servers: Int) -> [InitialState] {
    let others = Dictionary(uniqueKeysWithValues: (3...servers).map { ($0, LogIndex(9)) })
    let all = others.merging([1: 9]) { first, _ in first }
    let histories: [[PastTerm]] = [
      [.vote(1, for: 2)],
      [.elected(1, leader: 1, commands: 1, matchIndex: [:])],
      [.elected(1, leader: 1, commands: 2, matchIndex: others)],
      [.elected(1, leader: 2, commands: 2, matchIndex: [1: 9])],
      [.elected(1, leader: 2, commands: 2, matchIndex: all)],
      [
        .elected(1, leader: 1, commands: 2, matchIndex: [2: 1]),
        .elected(2, leader: 3, commands: 1, matchIndex: [4: 9]),
      ],
      [
        .elected(1, leader: 2, commands: 1, matchIndex: all),
        .elected(2, leader: 1, commands: 1, matchIndex: [2: 9]),
      ],
    ]
    return histories.map { InitialState(servers: servers, pastTerms: $0) }.filter(\.isReachable)
  }
}

// MARK: - Figures from the paper

extension InitialState {
  /// The minimum term for a new leader. In the paper's figures, that's term 8.
  var minLeaderTerm: Term { name == nil ? 0 : 8 }

  /// The six followers in Figure 7. The terms in their leader's log are 1 1 1 4 4 5 5 6 6 6.
  static let figure7: [InitialState] = {
    let term1 = PastTerm.elected(
      1, leader: 2, commands: 3, matchIndex: [1: 99, 3: 99, 4: 99, 5: 99])
    func leadership(
      _ term: Term, _ commands: Int, of leader: Int = 2, _ lastIndexes: [Int: LogIndex] = [:]
    ) -> PastTerm {
      let others: [Int: LogIndex] = leader == 1 ? [:] : [3: 99, 4: 99]
      return .elected(
        term, leader: leader, commands: commands,
        matchIndex: others.merging(lastIndexes) { _, lastIndex in lastIndex })
    }
    let (term4, term5, term6) = (
      leadership(4, 2, [1: 99]), leadership(5, 2, [1: 99]), leadership(6, 3, [1: 99])
    )
    let histories: [(String, [PastTerm])] = [
      ("a", [term1, term4, term5, leadership(6, 3, [1: 9])]),
      ("b", [term1, leadership(4, 2, [1: 4]), leadership(5, 2), leadership(6, 3)]),
      ("c", [term1, term4, term5, leadership(6, 4, of: 1, [2: 10, 3: 10, 4: 10])]),
      ("d", [term1, term4, term5, term6, leadership(7, 2, of: 1)]),
      (
        "e",
        [term1, leadership(4, 4, of: 1, [2: 5, 3: 5, 4: 5]), leadership(5, 2), leadership(6, 3)]
      ),
      (
        "f",
        [
          term1, leadership(2, 3, of: 1), leadership(3, 5, of: 1), leadership(4, 2),
          leadership(5, 2), leadership(6, 3),
        ]
      ),
    ]
    return histories.map { InitialState(servers: 5, pastTerms: $1, name: "Figure 7 (\($0))") }
  }()

  /// Figure 8: S1 led term 2, and its entry reached only S2. S1 restarts after S5 has led term 3.
  static let figure8 = [
    InitialState(
      servers: 5,
      pastTerms: [
        .elected(1, leader: 1, commands: 1, matchIndex: [2: 9, 3: 9, 4: 9, 5: 9]),
        .elected(2, leader: 1, commands: 1, matchIndex: [2: 9]),
        .elected(3, leader: 5, commands: 1, matchIndex: [:]),
      ], name: "Figure 8")
  ]
}
