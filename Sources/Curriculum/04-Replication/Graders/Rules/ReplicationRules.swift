package import Contracts
internal import Curriculum03
internal import Raft
package import RaftTesting
package import Simulator

/// The rules of chapter 4: 4.1 to 4.7.
package enum ReplicationRules<Server: ReplicationChapter>: HandlerChapter {
  package static var specification: Specification<Server> {
    // The commit rule is judged by itself, before other rules are judged by what they commit.
    Specification(of: 4)
      .with(ReplicationTransitions.advancingCommitIndex, step: 6) { _, server in
        server.advanceCommitIndex()
      }
      .with(ReplicationTransitions.comparingLogs, step: 1) { $1.isUpToDate($0.request) }
      .with(ReplicationTransitions.voting, step: 1) { $1.receive($0) }
      .with(
        ReplicationTransitions.startingElection, step: { $0.isSingleServer ? 3 : 1 },
        in: ["requestForVotes", "leadershipWon"]
      ) { $1.becomeCandidate() }
      .with(ReplicationTransitions.proposing, step: 2) { $1.propose($0) }
      // Counting votes is chapter 3's step. Winning is not.
      .with(
        ReplicationTransitions.countingVotes, step: { $0.winsElection ? 3 : 0 },
        in: ["leadershipWon"]
      ) {
        $1.receive($0.reply, from: $0.peer, to: $0.request)
      }
      .with(ReplicationTransitions.buildingRequests, step: 3) { $1.entries(for: $0.peer) }
      .with(ReplicationTransitions.receivingEntries, step: 4) { $1.receive($0) }
      .with(ReplicationTransitions.handlingReplies, step: 5) {
        $1.receive($0.reply, from: $0.peer, to: $0.request)
      }
  }

  package static var lastStep: Int { 7 }

  package static var randomWalkStarts: [InitialState] {
    InitialState.withLogs.flatMap { starts in (0..<3).map { starts[starts.count * $0 / 3] } }
  }

  package static func generateCases(_ situations: inout TestCaseGenerator<Server>) {
    var search = ReplicationExplorer(situations)
    for starts in InitialState.withLogs {
      for (offset, start) in starts.enumerated() { search.explore(from: start, at: offset) }
    }
    situations = search.stateSpace
  }

  /// First a rule is drawn, then an event, since there are far more messages than anything else.
  package static func randomEvent(
    after place: ExecutionPrefix, upTo last: Int, using generator: inout SeededGenerator
  ) -> HandlerEvent? {
    let step = Int.random(in: 0...last, using: &generator)
    let (server, history) = (place.report, place.history)
    let term = server.currentTerm
    guard let peer = history.peers.indices.randomElement(using: &generator) else {
      // Without peers, a server that stands leads.
      let alone: [(step: Int, event: HandlerEvent)] = [
        (3, .electionTimeout), (2, .propose()), (6, .advanceCommit),
      ]
      return alone.filter { $0.step <= last }.randomElement(using: &generator)?.event
    }
    switch step {
    case 0:
      // Votes can make the server a leader, and its rule for that is written in the third step.
      guard last >= 3, let election = history.elections.keys.max() else { return nil }
      let ballots: [HandlerEvent.ReplyKind] = [
        .granted, .granted, .granted, .rejected(election), .rejected(max(election, term).next),
      ]
      return .voteReply(peer, in: election, ballots.randomElement(using: &generator) ?? .granted)
    case 1:
      if server.role == .follower, Bool.random(using: &generator) { return .electionTimeout }
      return .requestVote(peer, in: Bool.random(using: &generator) ? term : term.next)
    case 2: return .propose()
    case 3: return .send(peer, arrives: Int.random(in: 0..<4, using: &generator) > 0)
    case 4: return randomMessage(from: peer, in: term, history, using: &generator)
    case 5:
      let manners: [HandlerEvent.ReplyVariant] = [
        .plain, .plain, .plain, .withConflictHint, .higherTerm,
      ]
      return .appendReply(
        peer, back: Int.random(in: 0...2, using: &generator),
        manners.randomElement(using: &generator) ?? .plain)
    default: return .advanceCommit
    }
  }

  /// A message of a present leader, or of one that could be elected now or in the next term.
  private static func randomMessage(
    from peer: Int, in term: Term, _ history: ClusterHistory, using generator: inout SeededGenerator
  ) -> HandlerEvent? {
    var term = Bool.random(using: &generator) ? term : term.next
    var with = history.cluster
    if let past = with.leaderTerms.keys.sorted().randomElement(using: &generator),
      Bool.random(using: &generator)
    {
      term = past
    }
    let leader = with.leaderTerms[term].map { history.peers.firstIndex(of: $0.leader) } ?? peer
    let fresh = Int.random(in: 0...2, using: &generator)
    guard let leader, with.elect(history.peers[leader], in: term, asking: history.peers),
      with.propose(fresh, in: term), let last = with.leaderTerms[term]?.log.lastIndex.number
    else { return nil }
    let previous = Int.random(in: 0...last, using: &generator)
    let commits: [HandlerEvent.LeaderCommit] = [.nothing, .known, .all]
    return .appendEntries(
      leader: leader, term: term, fresh: fresh, previous: LogIndex(previous),
      count: Int.random(in: 0...last - previous, using: &generator),
      commit: commits.randomElement(using: &generator) ?? .known)
  }
}

// MARK: - Pasts of small clusters

extension InitialState {
  /// Clusters with up to two leaders before the learner's server was started, and logs of up to
  /// four entries: those of one server first.
  static let withLogs = (1...5).map(withLogs)

  private static func withLogs(servers: Int) -> [InitialState] {
    let none = [InitialState(servers: servers)]
    guard servers <= 3 else {
      return none + largeClusters(servers: servers) + (servers == 5 ? figure7 + figure8 : [])
    }
    let first = leaderships(in: 1, servers: servers)
    let second = leaderships(in: 2, servers: servers) + votes(in: 2, servers: servers)
    var seen: Set<[ServerReport]> = []
    let pasts =
      votes(in: 1, servers: servers).map { [$0] } + first.map { [$0] }
      + first.flatMap { one in second.map { [one, $0] } }
    return none
      + pasts.filter { past in
        ModelCluster(size: servers, pastTerms: past).map { seen.insert($0.disks).inserted } ?? false
      }.map { InitialState(servers: servers, pastTerms: $0) }
  }

  /// What may happen in a term: S1 or a peer leads, and others get its entries or do not.
  private static func leaderships(in term: Term, servers: Int) -> [PastTerm] {
    var reaches: [(Int, [[Int: LogIndex]])] = [(1, [[:]])]
    if servers >= 2 {
      reaches = [(1, [[:], [2: 9]]), (2, [[:], [1: 1], [1: 9]])]
    }
    if servers >= 3 {
      reaches = [
        (1, [[:], [2: 9], [3: 9]]), (2, [[:], [1: 1], [1: 9], [3: 9], [1: 9, 3: 9]]),
        (3, [[:], [1: 9]]),
      ]
    }
    return reaches.flatMap { leader, reaches in
      reaches.flatMap { reach in
        (1...2).map { commands in
          .led(term, of: leader, commands: commands, reaching: reach)
        }
      }
    }
  }

  private static func votes(in term: Term, servers: Int) -> [PastTerm] {
    servers > 1 ? [.vote(term, for: 2)] : []
  }

  /// Larger clusters, where it is their size that matters.
  private static func largeClusters(servers: Int) -> [InitialState] {
    let all = Dictionary(uniqueKeysWithValues: (3...servers).map { ($0, LogIndex(9)) })
    let pasts: [[PastTerm]] = [
      [.vote(1, for: 2)],
      [.led(1, of: 1, commands: 1, reaching: [:])],
      [.led(1, of: 1, commands: 2, reaching: all)],
      [.led(1, of: 2, commands: 2, reaching: [1: 9])],
      [.led(1, of: 2, commands: 2, reaching: all.merging([1: 9]) { one, _ in one })],
      [
        .led(1, of: 1, commands: 2, reaching: [2: 1]),
        .led(2, of: 3, commands: 1, reaching: [4: 9]),
      ],
      [
        .led(1, of: 2, commands: 1, reaching: all.merging([1: 9]) { one, _ in one }),
        .led(2, of: 1, commands: 1, reaching: [2: 9]),
      ],
    ]
    return pasts.map { InitialState(servers: servers, pastTerms: $0) }.filter(\.isReachable)
  }
}

// MARK: - Figures of the paper

extension InitialState {
  /// The term in which a new leader stands, where it is not simply the one after S1's.
  var nextTerm: Term { name == nil ? 0 : 8 }

  /// Six followers of the leader of term 8, whose log is 1 1 1 4 4 5 5 6 6 6 (Figure 7).
  static let figure7: [InitialState] = {
    let first = PastTerm.led(1, of: 2, commands: 3, reaching: [1: 99, 3: 99, 4: 99, 5: 99])
    func reign(
      _ term: Term, _ commands: Int, of leader: Int = 2, _ reach: [Int: LogIndex] = [:]
    ) -> PastTerm {
      let others: [Int: LogIndex] = leader == 1 ? [:] : [3: 99, 4: 99]
      return .led(
        term, of: leader, commands: commands,
        reaching: others.merging(reach) { _, reached in reached })
    }
    let (four, five, six) = (reign(4, 2, [1: 99]), reign(5, 2, [1: 99]), reign(6, 3, [1: 99]))
    let pasts: [(String, [PastTerm])] = [
      ("a", [first, four, five, reign(6, 3, [1: 9])]),
      ("b", [first, reign(4, 2, [1: 4]), reign(5, 2), reign(6, 3)]),
      ("c", [first, four, five, reign(6, 4, of: 1, [2: 10, 3: 10, 4: 10])]),
      ("d", [first, four, five, six, reign(7, 2, of: 1)]),
      ("e", [first, reign(4, 4, of: 1, [2: 5, 3: 5, 4: 5]), reign(5, 2), reign(6, 3)]),
      (
        "f", [first, reign(2, 3, of: 1), reign(3, 5, of: 1), reign(4, 2), reign(5, 2), reign(6, 3)]
      ),
    ]
    return pasts.map { InitialState(servers: 5, pastTerms: $1, name: "Figure 7 (\($0))") }
  }()

  /// S1 led term 2, reached S2 alone, and is back after S5 has led term 3 (Figure 8).
  static let figure8 = [
    InitialState(
      servers: 5,
      pastTerms: [
        .led(1, of: 1, commands: 1, reaching: [2: 9, 3: 9, 4: 9, 5: 9]),
        .led(2, of: 1, commands: 1, reaching: [2: 9]),
        .led(3, of: 5, commands: 1, reaching: [:]),
      ], name: "Figure 8")
  ]
}
