internal import Contracts
internal import Raft
internal import RaftLab

// Paths into situations, for the rules of each step of chapter 4.

extension ReplicationSearch {
  /// No command, one, or two.
  private var proposed: [[Event]] { [[], [.propose()], [.propose(), .propose()]] }

  /// Paths of a call or two that make the server a candidate, or give it a leader and a committed
  /// entry.
  func ways(from start: Played) -> [[Event]] {
    guard ![3, 5, 6].contains(situations.step) else { return [] }
    let peers = start.history.peers
    let term = start.report.currentTerm
    var ways: [[Event]] = peers.isEmpty ? [] : [[.stand]]
    for leader in peers.indices.prefix(2) {
      for count in [1, 3] {
        ways.append([
          .message(leader: leader, term: term.next, fresh: 1, count: count, commit: .all)
        ])
      }
    }
    if let reign = start.history.cluster.reigns[term],
      let leader = peers.firstIndex(of: reign.leader)
    {
      let count = reign.log.lastIndex.number
      ways.append([.message(leader: leader, term: term, count: count, commit: .all)])
    }
    return ways
  }

  /// The events before the call that is judged, for a leader.
  func leadersWays(at leader: Played) -> [[Event]] {
    let peers = Array(leader.history.peers.indices)
    guard !peers.isEmpty else { return proposed }
    let term = leader.report.currentTerm
    return switch situations.step {
    case 1, 2, 4: [[], [.propose()]]
    case 3: waysOfSending(peers, in: term)
    case 5: waysOfReplies(to: peers[0], peers[peers.count - 1], in: term)
    default: waysOfCommitting(peers)
    }
  }

  private func exchange(_ peer: Int, times: Int = 1) -> [Event] {
    (0..<times).flatMap { _ -> [Event] in [.send(peer), .reply(peer)] }
  }

  /// The server is deposed by `peer`'s election, and wins the one after that with all votes.
  private func again(_ peers: [Int], after term: Term, asked peer: Int) -> [Event] {
    let later = term.next.next
    return [.ask(peer, in: term.next), .stand]
      + peers.prefix((peers.count + 1) / 2).map { Event.poll($0, in: later, .granted) }
  }

  /// The server is deposed, with its log as it was or with another leader's, after a peer has
  /// caught up.
  func waysOutOfOffice(at leader: Played) -> [[Event]] {
    let peers = Array(leader.history.peers.indices)
    guard situations.step == 3, let first = peers.first, let last = peers.last else { return [] }
    let later = leader.report.currentTerm.next
    let message = Event.message(leader: last, term: later, fresh: 1, count: 1, commit: .nothing)
    let ways: [[Event]] = [
      [], exchange(first, times: 2), [.propose()] + exchange(first),
    ]
    return ways.flatMap { way -> [[Event]] in
      [way + [.ask(last, in: later)], way + [message]]
    }
  }

  private func waysOfSending(_ peers: [Int], in term: Term) -> [[Event]] {
    let peer = peers[0]
    return proposed.flatMap { way -> [[Event]] in
      [way, way + exchange(peer), way + exchange(peer, times: 2)]
    } + [
      [.propose()] + peers.flatMap { exchange($0) },
      [.propose()] + exchange(peer) + again(peers, after: term, asked: peers.last ?? peer),
    ]
  }

  private func waysOfReplies(to peer: Int, _ other: Int, in term: Term) -> [[Event]] {
    let send = Event.send(peer)
    let lost = Event.send(peer, arrives: false)
    return proposed.flatMap { way -> [[Event]] in
      [
        way + [send],
        way + [send, .propose(), send],
        way + [send, .propose(), send, .reply(peer)],
        way + [lost, .propose()] + exchange(peer),
        way + exchange(peer),
        way + exchange(peer) + [send],
        way + exchange(peer, times: 2) + [send],
        way + exchange(peer, times: 3),
        way + exchange(other) + [send],
        way + [send, lost, .ask(other, in: term.next)],
        way + [send, lost, .ask(other, in: term.next), .stand],
        way + [.propose(), send, lost]
          + again(peer == other ? [peer] : [peer, other], after: term, asked: other),
      ]
    }
  }

  /// One peer after the other receives an entry or two.
  private func waysOfCommitting(_ peers: [Int]) -> [[Event]] {
    var ways: [[Event]] = []
    for count in 0...peers.count {
      let some = peers.prefix(count)
      for way in proposed {
        ways.append(way + some.flatMap { exchange($0) })
        ways.append(way + some.flatMap { exchange($0, times: 3) })
        guard let last = some.last else { continue }
        // The last peer's answer is still to come.
        ways.append(way + some.dropLast().flatMap { exchange($0, times: 2) } + [.send(last)])
      }
      // Commands come between sending and answers, or only after the log has been compared.
      let answers: [Event] = some.map { .reply($0) }
      let sent: [Event] = [.propose()] + some.map { Event.send($0) } + [.propose()]
      ways += [sent + answers, sent + answers.dropLast()]
      ways.append(some.flatMap { exchange($0) } + [.propose()])
      ways.append(
        [.propose()] + some.flatMap { exchange($0) } + [.propose()]
          + peers.prefix(max(0, count - 1)).flatMap { exchange($0) })
    }
    return ways
  }
}
