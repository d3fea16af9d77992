internal import Raft
internal import RaftTesting

// The event sequences that lead to each step's test cases.
extension ReplicationExplorer {
  private var proposalPaths: [[HandlerEvent]] { [[], [.propose()], [.propose(), .propose()]] }

  /// Returns short paths that make the server a candidate, or a follower with a committed entry.
  func nonLeaderPaths(from start: ExecutionPrefix) -> [[HandlerEvent]] {
    guard ![3, 5, 6].contains(cases.step) else { return [] }
    let peers = start.history.peers
    let term = start.report.currentTerm
    var paths: [[HandlerEvent]] = peers.isEmpty ? [] : [[.electionTimeout]]
    for leader in peers.indices.prefix(2) {
      for count in [1, 3] {
        paths.append([
          .appendEntries(
            leader: leader, term: term.next, newCommands: 1, count: count, commit: .all)
        ])
      }
    }
    if let leadership = start.history.cluster.leaderTerms[term],
      let leader = peers.firstIndex(of: leadership.leader)
    {
      let count = leadership.log.lastIndex.number
      paths.append([.appendEntries(leader: leader, term: term, count: count, commit: .all)])
    }
    return paths
  }

  /// Returns the paths from a newly elected leader to the states that this step tests.
  func leaderPaths(from leader: ExecutionPrefix) -> [[HandlerEvent]] {
    let peers = Array(leader.history.peers.indices)
    guard !peers.isEmpty else { return proposalPaths }
    let term = leader.report.currentTerm
    return switch cases.step {
    case 1, 2, 4: [[], [.propose()]]
    case 3: sendPaths(peers, term: term)
    case 5: replyPaths(peer: peers[0], otherPeer: peers[peers.count - 1], term: term)
    default: commitPaths(peers)
    }
  }

  private func roundTrip(_ peer: Int, times: Int = 1) -> [HandlerEvent] {
    (0..<times).flatMap { _ -> [HandlerEvent] in [.send(peer), .appendReply(peer)] }
  }

  /// Returns events in which `peer` deposes the server, and the server then wins the next election.
  private func reelection(_ peers: [Int], after term: Term, deposedBy peer: Int) -> [HandlerEvent] {
    let newTerm = term.next.next
    return [.requestVote(peer, in: term.next), .electionTimeout]
      + peers.prefix((peers.count + 1) / 2).map {
        HandlerEvent.voteReply($0, in: newTerm, .granted)
      }
  }

  /// Returns paths that depose the leader with either a `RequestVote` or an `AppendEntries`.
  func stepDownPaths(from leader: ExecutionPrefix) -> [[HandlerEvent]] {
    let peers = Array(leader.history.peers.indices)
    guard cases.step == 3, let first = peers.first, let last = peers.last else { return [] }
    let newTerm = leader.report.currentTerm.next
    let message = HandlerEvent.appendEntries(
      leader: last, term: newTerm, newCommands: 1, count: 1, commit: .nothing)
    let paths: [[HandlerEvent]] = [[], roundTrip(first, times: 2), [.propose()] + roundTrip(first)]
    return paths.flatMap { path -> [[HandlerEvent]] in
      [path + [.requestVote(last, in: newTerm)], path + [message]]
    }
  }

  private func sendPaths(_ peers: [Int], term: Term) -> [[HandlerEvent]] {
    let peer = peers[0]
    return proposalPaths.flatMap { path -> [[HandlerEvent]] in
      [path, path + roundTrip(peer), path + roundTrip(peer, times: 2)]
    } + [
      [.propose()] + peers.flatMap { roundTrip($0) },
      [.propose()] + roundTrip(peer)
        + reelection(peers, after: term, deposedBy: peers.last ?? peer),
    ]
  }

  private func replyPaths(peer: Int, otherPeer other: Int, term: Term) -> [[HandlerEvent]] {
    let send = HandlerEvent.send(peer)
    let lostSend = HandlerEvent.send(peer, isDelivered: false)
    return proposalPaths.flatMap { path -> [[HandlerEvent]] in
      [
        path + [send],
        path + [send, .propose(), send],
        path + [send, .propose(), send, .appendReply(peer)],
        path + [lostSend, .propose()] + roundTrip(peer),
        path + roundTrip(peer),
        path + roundTrip(peer) + [send],
        path + roundTrip(peer, times: 2) + [send],
        path + roundTrip(peer, times: 3),
        path + roundTrip(other) + [send],
        path + [send, lostSend, .requestVote(other, in: term.next)],
        path + [send, lostSend, .requestVote(other, in: term.next), .electionTimeout],
        path + [.propose(), send, lostSend]
          + reelection(peer == other ? [peer] : [peer, other], after: term, deposedBy: other),
      ]
    }
  }

  /// Returns paths in which one peer after another receives an entry or two.
  private func commitPaths(_ peers: [Int]) -> [[HandlerEvent]] {
    var paths: [[HandlerEvent]] = []
    for count in 0...peers.count {
      let receivers = peers.prefix(count)
      for path in proposalPaths {
        paths.append(path + receivers.flatMap { roundTrip($0) })
        paths.append(path + receivers.flatMap { roundTrip($0, times: 3) })
        guard let last = receivers.last else { continue }
        // The last peer's reply is still in flight.
        paths.append(
          path + receivers.dropLast().flatMap { roundTrip($0, times: 2) } + [.send(last)])
      }
      // Commands arrive between the requests and the replies, or only after a full round trip.
      let replies: [HandlerEvent] = receivers.map { .appendReply($0) }
      let sent: [HandlerEvent] =
        [.propose()] + receivers.map { HandlerEvent.send($0) } + [.propose()]
      paths += [sent + replies, sent + replies.dropLast()]
      paths.append(receivers.flatMap { roundTrip($0) } + [.propose()])
      paths.append(
        [.propose()] + receivers.flatMap { roundTrip($0) } + [.propose()]
          + peers.prefix(max(0, count - 1)).flatMap { roundTrip($0) })
    }
    return paths
  }
}
