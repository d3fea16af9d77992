internal import Contracts
internal import Curriculum
internal import Grading
internal import RaftTesting

/// 3.8: the rules and the conversations together, in clusters of one to five servers.
extension ElectionsChecks {
  @Checks static var cluster: [Check] {
    check(.elects, [.none], servers: 1...5, seeds: 5)
    check(.stays, [.none], servers: 1...5, seeds: 2)
    check(.elects, [.splitVotes], servers: 2...5, seeds: 4)
    check(.elects, [.minorityDown], servers: 3...5, seeds: 3)
    check(.reelects, [.leaderLost, .leaderKilled, .manyElections], servers: 3...5, seeds: 3)
    check(.elects, [.partlyCut], servers: 4...5, seeds: 4)
    check(.waits, [.noMajority], servers: 2...5, seeds: 3)
    check(.returns, [.followerReturns, .allApart], servers: 3...5, seeds: 3)
    modelCheck(SearchSetup.elections, handlers: .elections, maxStates: 2_000)
    check(.safe, [.random], servers: 2...5, seeds: 25)
    mixedCluster([(.leaderLost, servers: 3...5), (.random, servers: 2...5)])
  }
}

/// The promises of a cluster.
extension Rule {
  static let elects = Rule(
    "3.8.elects", "A majority that can reach each other elects a leader before long.",
    section: "§5.2")
  static let stays = Rule(
    "3.8.stays", "A leader that every server hears from stays the leader.", section: "§5.2")
  static let reelects = Rule(
    "3.8.reelects", "When the leader is gone, the others elect one of a later term.",
    section: "§5.2")
  static let waits = Rule(
    "3.8.waits", "No server is elected without the votes of a majority.", section: "§5.2")
  static let returns = Rule(
    "3.8.returns", "When all can reach each other again, they agree on one leader of one term.",
    section: "§5.2")
  static let safe = Rule(
    "3.8.safe",
    "Whatever is lost, late, repeated or crashes: a term has one leader, and promises are kept.",
    section: "Figure 3, §5.2")
  static let manners = Rule(
    "3.8.manners", "A server sends to its peers alone, and not too much.",
    section: "chapter 3, The cluster")
}
