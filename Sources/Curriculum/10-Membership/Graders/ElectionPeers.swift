internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// The other servers in a `TimeoutHistory`. They're confined to the simulation's thread.
final class ElectionPeers: @unchecked Sendable {
  private enum Answer {
    case grant(milliseconds: Int)
    case rejection(milliseconds: Int)
    case silence
  }

  /// A pre-vote that a peer has granted.
  struct Grant {
    let peer: ServerID
    let term: Term
    let sendTime: Duration
    let arrivalTime: Duration
  }

  let ids: [ServerID]
  private(set) var grants: [Grant] = []
  /// The last term in which a peer accepted S1 as its leader.
  private(set) var acknowledgedTerm: Term?
  private let simulation: Simulation
  private var answers: [ServerID: Answer] = [:]
  /// Whether the peers that grant a pre-vote also get S1's request for a real vote.
  private var receivesVoteRequests: Bool = true
  private var terms: [ServerID: Term] = [:]
  /// The server that has had votes in each term. No other can lead it.
  private var favorites: [Term: ServerID] = [:]

  init(_ ids: [ServerID], _ simulation: Simulation) {
    self.ids = ids
    self.simulation = simulation
  }

  var description: String {
    let parts: [String] = ids.map { peer in
      switch answers[peer] ?? .silence {
      case .grant(let time): "\(peer) is willing, and replies in \(time) ms"
      case .rejection(let time): "\(peer) rejects it in \(time) ms"
      case .silence: "\(peer) is silent"
      }
    }
    return parts.joined(separator: "; ") + (receivesVoteRequests ? "" : "; real votes get lost")
  }

  var highestReachableTerm: Term {
    ids.compactMap { peer in
      if case .grant = answers[peer] { terms[peer] } else { nil }
    }.max() ?? 0
  }

  func drawAnswers(using rng: inout SeededGenerator) {
    for peer in ids {
      let time: Int = rng.pick(8, 8, 20, 60, 200, 400)
      answers[peer] = rng.pick(
        .grant(milliseconds: time), .grant(milliseconds: time), .rejection(milliseconds: time),
        .silence, .silence)
    }
    receivesVoteRequests = rng.oneIn(2)
  }

  /// Makes these peers agree promptly to everything, and the others silent.
  func answer(from reachable: [ServerID]) {
    answers = [:]
    for peer in reachable { answers[peer] = .grant(milliseconds: 8) }
    receivesVoteRequests = true
  }

  /// Makes a peer the candidate of a term that's higher than any so far, and returns that term.
  func startTerm(on peer: ServerID, after term: Term) -> Term {
    let next: Term = max(term, terms.values.max() ?? 0).next
    terms[peer] = next
    favorites[next] = peer
    return next
  }

  /// Returns a peer that leads `term` if one can, and otherwise a peer that leads a higher term.
  func chooseLeader(atLeast term: Term, using rng: inout SeededGenerator) -> (ServerID, Term) {
    let leader: ServerID = favorites[term] ?? rng.pick(from: ids)
    guard leader != 1, term > 0, !rng.oneIn(4) else {
      let peer: ServerID = rng.pick(from: ids)
      return (peer, startTerm(on: peer, after: term))
    }
    favorites[term] = leader
    terms[leader] = max(terms[leader] ?? 0, term)
    return (leader, term)
  }

  func reply(to message: AnyMessage, from peer: ServerID) -> ScriptedPeers.Reply {
    let isWilling: Bool
    let delay: Duration
    switch answers[peer] ?? .silence {
    case .grant(let time): (isWilling, delay) = (true, .milliseconds(time))
    case .rejection(let time): (isWilling, delay) = (false, .milliseconds(time))
    case .silence: return .unreachable()
    }
    let term: Term = terms[peer] ?? 0
    switch message.base {
    case is PreVote:
      let isGranted: Bool = isWilling && message.term >= term
      if isGranted {
        let now: Duration = simulation.now
        grants.append(
          Grant(peer: peer, term: message.term, sendTime: now, arrivalTime: now + delay))
      }
      return ScriptedPeers.Reply(requestType: PreVote.self, after: delay) { _ in
        PreVote.Reply(term: term, voteGranted: isGranted)
      }
    case is RequestVote:
      guard receivesVoteRequests else { return .unreachable() }
      terms[peer] = max(term, message.term)
      let isGranted: Bool = isWilling && message.term >= term && favorites[message.term] ?? 1 == 1
      if isGranted { favorites[message.term] = 1 }
      return .vote(granted: isGranted, term: terms[peer], after: delay)
    default:
      guard message.term >= term else {
        return .heartbeat(success: false, term: term, after: delay)
      }
      terms[peer] = message.term
      acknowledgedTerm = message.term
      return .heartbeat(success: true, after: delay)
    }
  }
}
