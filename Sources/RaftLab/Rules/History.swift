package import Raft

/// What is known of a cluster from the calls that the learner's server has had, and so what can
/// still happen to it.
package struct History: Sendable {
  /// A message that this server sent as a leader, and what came back.
  struct Exchange: Hashable, Sendable {
    let request: AppendEntries
    var reply: AppendEntries.Reply?
  }

  /// This server's election in a term: what it asked, and what its peers answered.
  package struct Election: Hashable, Sendable {
    let request: RequestVote
    package var replies: [ServerID: RequestVote.Reply] = [:]
  }

  package var cluster: ModelCluster
  package var elections: [Term: Election] = [:]
  var sent: [ServerID: [Exchange]] = [:]
  /// How much of its log agrees with the leader's of a term, as far as it knows.
  package var agreed: [Term: LogIndex] = [:]
  /// How far any leader has said that it has committed.
  package var committed: LogIndex = 0
  /// The leaders that it has heard of.
  package var leaders: [Term: ServerID] = [:]
  /// The terms that it has led.
  package var led: Set<Term> = []
  /// Whether its election timer runs. The host starts it together with the server.
  package var isTimerRunning = true
  /// How many commands have come to it.
  var commands = 0

  init(_ cluster: ModelCluster) { self.cluster = cluster }

  package var me: ServerID { cluster.me }
  package var peers: [ServerID] { cluster.peers }
  /// How many servers there are, this one included.
  package var servers: Int { peers.count + 1 }

  /// The peer at this place among the others, from 0; nil where there are fewer.
  package func peer(_ offset: Int) -> ServerID? {
    peers.indices.contains(offset) ? peers[offset] : nil
  }

  /// Notes what came of a call.
  mutating func note<Got: Call>(_ turn: Turn<Got>) {
    cluster[me].report = turn.has
    turn.got.note(turn.said, of: turn.has, in: &self)
    if turn.has.role == .leader { led.insert(turn.has.currentTerm) }
    isTimerRunning = turn.isTimerRunning
  }
}

/// How a server is started, in which cluster.
package struct Start: Hashable, Sendable {
  package var servers: Int
  /// What came to pass before. A server has the number of its place: 1 is the learner's.
  package var past: [PastTerm] = []
  /// Which of the servers is the learner's.
  var me: ServerID = 1
  /// What it is called in the paper, where it is a figure of it.
  package var name: String?

  package init(servers: Int, past: [PastTerm] = [], me: ServerID = 1, name: String? = nil) {
    (self.servers, self.past) = (servers, past)
    (self.me, self.name) = (me, name)
  }

  var cluster: ModelCluster {
    ModelCluster(size: servers, around: me, past: past) ?? ModelCluster(size: servers, around: me)
  }

  /// Whether a cluster can have such a past.
  package var isPossible: Bool { ModelCluster(size: servers, around: me, past: past) != nil }

  /// The cluster as a story tells it.
  var told: String {
    if servers == 1 { return "\(me) alone" }
    return "\(servers) servers" + (me == 1 ? "" : ", yours is \(me)")
      + (name.map { ", \($0)" } ?? "")
  }
}
