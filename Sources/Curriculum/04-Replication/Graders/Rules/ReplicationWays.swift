internal import Contracts
internal import Raft
internal import RaftLab

// Paths into situations, for the rules of each step of chapter 4.

extension ReplicationSearch {
  /// Paths of a call or two that make the server a candidate, or give it a leader and a committed
  /// entry.
  func ways(from start: Situation) -> [[any Event]] {
    guard ![3, 5, 6].contains(situations.step) else { return [] }
    let peers = start.history.peers
    let term = start.report.currentTerm
    var ways: [[any Event]] = peers.isEmpty ? [] : [[Stand()]]
    for leader in peers.indices.prefix(2) {
      for count in [1, 3] {
        ways.append([
          LeaderSends(leader: leader, term: term.next, fresh: 1, count: count, commit: .all)
        ])
      }
    }
    if let reign = start.history.cluster.reigns[term],
      let leader = peers.firstIndex(of: reign.leader)
    {
      ways.append([
        LeaderSends(
          leader: leader, term: term, count: reign.log.lastIndex.number, commit: .all)
      ])
    }
    return ways
  }

  /// The events before the call that is judged, for a leader.
  func leadersWays(at leader: Situation) -> [[any Event]] {
    let peers = Array(leader.history.peers.indices)
    let proposed: [[any Event]] = [[], [Propose()], [Propose(), Propose()]]
    guard !peers.isEmpty else { return proposed }
    let term = leader.report.currentTerm
    return switch situations.step {
    case 1, 2, 4: [[], [Propose()]]
    case 3: waysOfSending(peers, in: term)
    case 5: waysOfReplies(to: peers[0], peers[peers.count - 1], in: term)
    default: waysOfCommitting(peers)
    }
  }

  private func exchange(_ peer: Int, times: Int = 1) -> [any Event] {
    (0..<times).flatMap { _ -> [any Event] in [Send(peer), Reply(peer)] }
  }

  /// The server is deposed by `peer`'s election, and wins the one after that with all votes.
  private func again(_ peers: [Int], after term: Term, asked peer: Int) -> [any Event] {
    let later = term.next.next
    return [Ask(peer, in: term.next), Stand()]
      + peers.prefix((peers.count + 1) / 2).map { Poll($0, in: later, .granted) }
  }

  /// The server is deposed, with its log as it was or with another leader's, after a peer has
  /// caught up.
  func waysOutOfOffice(at leader: Situation) -> [[any Event]] {
    let peers = Array(leader.history.peers.indices)
    guard situations.step == 3, let first = peers.first, let last = peers.last else { return [] }
    let later = leader.report.currentTerm.next
    let message = LeaderSends(
      leader: last, term: later, fresh: 1, count: 1, commit: .nothing)
    let ways: [[any Event]] = [
      [], exchange(first, times: 2), [Propose()] + exchange(first),
    ]
    return ways.flatMap { way -> [[any Event]] in
      [way + [Ask(last, in: later)], way + [message]]
    }
  }

  private func waysOfSending(_ peers: [Int], in term: Term) -> [[any Event]] {
    let peer = peers[0]
    let proposed: [[any Event]] = [[], [Propose()], [Propose(), Propose()]]
    return proposed.flatMap { way -> [[any Event]] in
      [way, way + exchange(peer), way + exchange(peer, times: 2)]
    } + [
      [Propose()] + peers.flatMap { exchange($0) },
      [Propose()] + exchange(peer) + again(peers, after: term, asked: peers.last ?? peer),
    ]
  }

  private func waysOfReplies(to peer: Int, _ other: Int, in term: Term) -> [[any Event]] {
    let send = Send(peer)
    let lost = Send(peer, arrives: false)
    let proposed: [[any Event]] = [[], [Propose()], [Propose(), Propose()]]
    return proposed.flatMap { way -> [[any Event]] in
      [
        way + [send],
        way + [send, Propose(), send],
        way + [send, Propose(), send, Reply(peer)],
        way + [lost, Propose()] + exchange(peer),
        way + exchange(peer),
        way + exchange(peer) + [send],
        way + exchange(peer, times: 2) + [send],
        way + exchange(peer, times: 3),
        way + exchange(other) + [send],
        way + [send, lost, Ask(other, in: term.next)],
        way + [send, lost, Ask(other, in: term.next), Stand()],
        way + [Propose(), send, lost]
          + again(peer == other ? [peer] : [peer, other], after: term, asked: other),
      ]
    }
  }

  /// One peer after the other receives an entry or two.
  private func waysOfCommitting(_ peers: [Int]) -> [[any Event]] {
    var ways: [[any Event]] = []
    let proposed: [[any Event]] = [[], [Propose()], [Propose(), Propose()]]
    for count in 0...peers.count {
      let some = peers.prefix(count)
      for way in proposed {
        ways.append(way + some.flatMap { exchange($0) })
        ways.append(way + some.flatMap { exchange($0, times: 3) })
        guard let last = some.last else { continue }
        // The last peer's answer is still to come.
        ways.append(way + some.dropLast().flatMap { exchange($0, times: 2) } + [Send(last)])
      }
      // Commands come between sending and answers, or only after the log has been compared.
      let answers: [any Event] = some.map { Reply($0) }
      let sent: [any Event] = [Propose()] + some.map { Send($0) } + [Propose()]
      ways += [sent + answers, sent + answers.dropLast()]
      ways.append(some.flatMap { exchange($0) } + [Propose()])
      ways.append(
        [Propose()] + some.flatMap { exchange($0) } + [Propose()]
          + peers.prefix(max(0, count - 1)).flatMap { exchange($0) })
    }
    return ways
  }
}
