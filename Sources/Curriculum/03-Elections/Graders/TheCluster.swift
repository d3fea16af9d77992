internal import Contracts
internal import Curriculum
internal import Lab
internal import RaftLab
internal import Simulator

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
    Check.searched(
      ElectionsPromise.self, on: State.self, SearchStart.elections, chapter: 3,
      rules: .elections, situations: 2_000)
    check(.safe, [.random], servers: 2...5, seeds: 25)
    Check.mixed(
      State.self, among: ModelNode.self,
      [(ElectionScenario.leaderLost, servers: 3...5), (.random, servers: 2...5)])
  }

  private static func check(
    _ promise: ElectionsPromise, _ scenarios: [ElectionScenario], servers: ClosedRange<Int>,
    seeds: UInt64
  ) -> Check {
    .cluster(of: State.self, promise, scenarios, servers: servers, seeds: seeds)
  }
}

/// The promises of a cluster.
enum ElectionsPromise: String, ClusterPromise {
  case elects, stays, reelects, waits, returns, safe, manners

  /// There are no commands yet.
  static var agrees: Self { .elects }
  static var catchesUp: Self { .returns }
  static var linearizable: Self { .safe }

  /// Election Safety names two leaders of a term, or the one that was short of votes.
  static func broken(by breach: InvariantBroken) -> ElectionsPromise {
    breach.number == 1 && breach.servers.count == 1 ? .waits : .safe
  }

  var rule: Rule { Rule("3.8.\(rawValue)", sentence, section: section) }

  private var sentence: String {
    switch self {
    case .elects: "A majority that can reach each other elects a leader before long."
    case .stays: "A leader that every server hears from stays the leader."
    case .reelects: "When the leader is gone, the others elect one of a later term."
    case .waits: "No server is elected without the votes of a majority."
    case .returns: "When all can reach each other again, they agree on one leader of one term."
    case .safe:
      "Whatever is lost, late, repeated or crashes: a term has one leader, and promises are kept."
    case .manners: "A server sends to its peers alone, and not too much."
    }
  }

  private var section: String {
    switch self {
    case .safe: "Figure 3, §5.2"
    case .manners: "chapter 3, The cluster"
    default: "§5.2"
    }
  }
}

/// Work of a known size for clusters, so that their pace can be measured.
enum ElectionsPace<State: ElectionsChapter> {
  /// Runs `runs` clusters of so many servers for `seconds` virtual seconds each, with every
  /// invariant checked and no story.
  ///
  /// - Parameter tracing: keeps every event, so that the cost of that can be measured.
  /// - Throws: where a run finds a mistake, since it ends early then, and did less work.
  static func run(
    _ runs: Int, servers: Int = 5, seconds: Int, tracing: Bool = false
  ) throws {
    var options = ClusterOptions()
    options.isTraced = tracing
    let members = Array(repeating: ClusterMember.server(State.self), count: servers)
    for seed in 1...UInt64(max(runs, 1)) {
      let run = ClusterRun(
        members, seed: seed, duration: .seconds(seconds), options: options,
        limits: Limits(steps: .max))
      let outcome = try run.outcome()
      if let broken = outcome.broken.first {
        throw Finding(ElectionsPromise.safe.rule, broken.sentence)
      }
    }
  }
}
