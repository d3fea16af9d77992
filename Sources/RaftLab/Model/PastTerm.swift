public import Raft

/// What happened in a cluster before the learner's server was started, term by term.
///
/// A server has the number of its place: 1 is the learner's, and 2, 3, … are the others in order.
/// So the same past serves every server of a cluster.
public enum PastTerm: Hashable, Sendable {
  /// The leader won the term, took that many commands, and brought its log to others, so far.
  case reign(Term, of: Int, commands: Int, reaching: [Int: LogIndex])
  /// The learner's server voted for the candidate, maybe itself, and more is not known.
  case vote(Term, for: Int)
  /// The learner's server saw the term, and gave no vote in it.
  case seen(Term)
}

extension ModelCluster {
  /// A cluster with such a past; nil where none could have it.
  public init?(size: Int, around me: ServerID = 1, past: [PastTerm]) {
    self.init(size: size, around: me)
    for term in past {
      guard happen(term) else { return nil }
    }
    self[me].restart()
  }

  private func name(_ number: Int) -> ServerID { ([me] + peers)[number - 1] }

  private mutating func happen(_ past: PastTerm) -> Bool {
    switch past {
    case .seen(let term):
      self[me].observe(term)
      return true
    case .vote(let term, let number):
      let candidate = name(number)
      guard stand(candidate, in: term),
        let request = requests[Candidacy(term: term, candidate: candidate)]
      else { return false }
      return candidate == me || vote(me, on: request)
    case .reign(let term, let number, let commands, let reach):
      // The servers that the leader reached voted for it, where they could; the learner's server
      // only where it had to.
      let places = Array(1...peers.count + 1)
      let voters =
        places.filter { reach[$0] != nil } + places.filter { reach[$0] == nil }.reversed()
      guard elect(name(number), in: term, asking: voters.map(name)), propose(commands, in: term)
      else { return false }
      for (follower, index) in reach.sorted(by: { $0.key < $1.key }) {
        guard replicate(term, to: name(follower), upTo: index) else { return false }
      }
      return true
    }
  }
}
