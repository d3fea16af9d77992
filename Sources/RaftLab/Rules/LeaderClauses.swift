internal import Lab
package import Raft
internal import Simulator

/// A message that only a leader sends: AppendEntries, and whatever a later chapter adds.
package protocol LeadersMessage: PeerRequest where Reply: FollowersReply {
  var leaderID: ServerID { get }
}

package protocol FollowersReply {
  var term: Term { get }
}

extension AppendEntries: LeadersMessage {}
extension AppendEntries.Reply: FollowersReply {}

/// What any leader's message does to the server that gets it, whatever is in it (§5.1, §5.2).
///
/// A chapter puts clauses of its own between `hearing` and `heard`.
package enum LeaderClauses {
  /// The rule for a message of an earlier term's leader. What it demands is added where it is used.
  package static func staleTerm<Message: LeadersMessage>(_ step: String) -> Clause<Message> {
    Clause(
      "\(step).stale-term", "§5.1",
      "A message of an earlier term's leader is refused, and changes nothing."
    )
    .when { $0.got.term < $0.had.currentTerm }
  }

  /// The rule for a message of a later term's leader. What it demands is added where it is used.
  package static func laterTerm<Message: LeadersMessage>(_ step: String) -> Clause<Message> {
    Clause("\(step).later-term", "§5.1", "A message of a later term's leader opens that term.")
      .when { $0.got.term > $0.had.currentTerm }
  }

  /// - Parameter step: the step that asks for it, as in "4.4".
  @ListBuilder<Clause<Message>>
  package static func hearing<Message: LeadersMessage>(_ step: String) -> [Clause<Message>] {
    staleTerm(step).keepsState().keepsLeader()
    Clause(
      "\(step).stale-keeps-timer", "§5.2",
      "An earlier term's leader does not restart the election timer."
    )
    .when { $0.got.term < $0.had.currentTerm }
    .keepsWaiting()
    .keepsBeating()
    laterTerm(step).then(.currentTerm) { $0.got.term }
  }

  @ListBuilder<Clause<Message>>
  package static func heard<Message: LeadersMessage>(_ step: String) -> [Clause<Message>] {
    // A follower may note its leader as the one that it would have voted for.
    laterTerm(step).then(.votedFor, isOneOf: { [nil, $0.got.leaderID] })
    Clause(
      "\(step).keeps-vote", "Figure 2", "A leader's message leaves this term's vote where it is."
    )
    .when { $0.got.term == $0.had.currentTerm }
    .then(.votedFor, isOneOf: { [$0.had.votedFor, $0.had.votedFor ?? $0.got.leaderID] })
    Clause(
      "\(step).reply-term", "Figure 2",
      "A reply carries the current term, so that an old leader learns it."
    )
    .then(.replyTerm) { $0.has.currentTerm }
    Clause(
      "\(step).restarts-timer", "§5.2",
      "Hearing from this term's leader restarts the election timer."
    )
    .when { $0.got.term >= $0.had.currentTerm }
    .then(.electionTimer, is: .restarted)
    .keepsBeating()
  }
}
