internal import Contracts
internal import Raft
internal import RaftTesting

// Paths into situations, for the rules of each step of chapter 4.

extension ReplicationExplorer {
  /// No command, one, or two.
  private var proposalPaths: [[HandlerEvent]] { [[], [.propose()], [.propose(), .propose()]] }

  /// Paths of a call or two that make the server a candidate, or give it a leader and a committed
  /// entry.
  func nonLeaderPaths(from start: ExecutionPrefix) -> [[HandlerEvent]] {
    guard ![3, 5, 6].contains(stateSpace.step) else { return [] }
    let peers = start.history.peers
    let term = start.report.currentTerm
    var ways: [[HandlerEvent]] = peers.isEmpty ? [] : [[.electionTimeout]]
    for leader in peers.indices.prefix(2) {
      for count in [1, 3] {
        ways.append([
          .appendEntries(leader: leader, term: term.next, fresh: 1, count: count, commit: .all)
        ])
      }
    }
    if let reign = start.history.cluster.leaderTerms[term],
      let leader = peers.firstIndex(of: reign.leader)
    {
      let count = reign.log.lastIndex.number
      ways.append([.appendEntries(leader: leader, term: term, count: count, commit: .all)])
    }
    return ways
  }

  /// The events before the call that is judged, for a leader.
  func leaderPaths(from leader: ExecutionPrefix) -> [[HandlerEvent]] {
    let peers = Array(leader.history.peers.indices)
    guard !peers.isEmpty else { return proposalPaths }
    let term = leader.report.currentTerm
    return switch stateSpace.step {
    case 1, 2, 4: [[], [.propose()]]
    case 3: sendPaths(peers, in: term)
    case 5: replyPaths(to: peers[0], peers[peers.count - 1], in: term)
    default: commitPaths(peers)
    }
  }

  private func roundTrip(_ peer: Int, times: Int = 1) -> [HandlerEvent] {
    (0..<times).flatMap { _ -> [HandlerEvent] in [.send(peer), .appendReply(peer)] }
  }

  /// The server is deposed by `peer`'s election, and wins the one after that with all votes.
  private func reelection(_ peers: [Int], after term: Term, deposedBy peer: Int) -> [HandlerEvent] {
    let later = term.next.next
    return [.requestVote(peer, in: term.next), .electionTimeout]
      + peers.prefix((peers.count + 1) / 2).map { HandlerEvent.voteReply($0, in: later, .granted) }
  }

  /// The server is deposed, with its log as it was or with another leader's, after a peer has
  /// caught up.
  func stepDownPaths(from leader: ExecutionPrefix) -> [[HandlerEvent]] {
    let peers = Array(leader.history.peers.indices)
    guard stateSpace.step == 3, let first = peers.first, let last = peers.last else { return [] }
    let later = leader.report.currentTerm.next
    let message = HandlerEvent.appendEntries(
      leader: last, term: later, fresh: 1, count: 1, commit: .nothing)
    let ways: [[HandlerEvent]] = [
      [], roundTrip(first, times: 2), [.propose()] + roundTrip(first),
    ]
    return ways.flatMap { way -> [[HandlerEvent]] in
      [way + [.requestVote(last, in: later)], way + [message]]
    }
  }

  private func sendPaths(_ peers: [Int], in term: Term) -> [[HandlerEvent]] {
    let peer = peers[0]
    return proposalPaths.flatMap { way -> [[HandlerEvent]] in
      [way, way + roundTrip(peer), way + roundTrip(peer, times: 2)]
    } + [
      [.propose()] + peers.flatMap { roundTrip($0) },
      [.propose()] + roundTrip(peer)
        + reelection(peers, after: term, deposedBy: peers.last ?? peer),
    ]
  }

  private func replyPaths(to peer: Int, _ other: Int, in term: Term) -> [[HandlerEvent]] {
    let send = HandlerEvent.send(peer)
    let lost = HandlerEvent.send(peer, arrives: false)
    return proposalPaths.flatMap { way -> [[HandlerEvent]] in
      [
        way + [send],
        way + [send, .propose(), send],
        way + [send, .propose(), send, .appendReply(peer)],
        way + [lost, .propose()] + roundTrip(peer),
        way + roundTrip(peer),
        way + roundTrip(peer) + [send],
        way + roundTrip(peer, times: 2) + [send],
        way + roundTrip(peer, times: 3),
        way + roundTrip(other) + [send],
        way + [send, lost, .requestVote(other, in: term.next)],
        way + [send, lost, .requestVote(other, in: term.next), .electionTimeout],
        way + [.propose(), send, lost]
          + reelection(peer == other ? [peer] : [peer, other], after: term, deposedBy: other),
      ]
    }
  }

  /// One peer after the other receives an entry or two.
  private func commitPaths(_ peers: [Int]) -> [[HandlerEvent]] {
    var ways: [[HandlerEvent]] = []
    for count in 0...peers.count {
      let some = peers.prefix(count)
      for way in proposalPaths {
        ways.append(way + some.flatMap { roundTrip($0) })
        ways.append(way + some.flatMap { roundTrip($0, times: 3) })
        guard let last = some.last else { continue }
        // The last peer's answer is still to come.
        ways.append(way + some.dropLast().flatMap { roundTrip($0, times: 2) } + [.send(last)])
      }
      // Commands come between sending and answers, or only after the log has been compared.
      let answers: [HandlerEvent] = some.map { .appendReply($0) }
      let sent: [HandlerEvent] = [.propose()] + some.map { HandlerEvent.send($0) } + [.propose()]
      ways += [sent + answers, sent + answers.dropLast()]
      ways.append(some.flatMap { roundTrip($0) } + [.propose()])
      ways.append(
        [.propose()] + some.flatMap { roundTrip($0) } + [.propose()]
          + peers.prefix(max(0, count - 1)).flatMap { roundTrip($0) })
    }
    return ways
  }
}
