package import Contracts
internal import Curriculum
package import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

extension ReadsChapter {
  package static var grader: any ChapterGrader.Type { ReadsChecks<Self>.self }
}

/// The checks of chapter 8, on any `State` that keeps its contract.
enum ReadsChecks<State: ReadsChapter>: ClusterGrader {
  typealias Server = State
  typealias Scenario = ReadsScenario

  /// - Parameter runs: how many more clusters step 8.7 plays than it always does.
  static func checks(for step: String, extraRuns runs: Int) -> [Check] {
    switch step {
    case "8.1": noOpChecks
    case "8.2": readIndexChecks
    case "8.3": leadershipChecks
    case "8.4": leaderReadChecks
    case "8.5": checkQuorumChecks
    case "8.6": followerReadChecks
    case "8.7": clusterChecks + extraRuns(runs, of: [(.random, servers: 1...5)])
    case "8.8": readBatchingChecks
    case "8.9": leaseChecks
    default: []
    }
  }
}

/// A call that may take its time, and what it returns.
struct PendingCall<Answer: Describable & Sendable>: Sendable {
  private let results = TaskResults<Answer>()

  init<State: ReadsChapter>(
    _ scene: ServerHarness<State>, _ name: String,
    _ call: @escaping @Sendable (State) async -> Answer
  ) {
    scene.simulation.record("client", "calls \(name)")
    scene.simulation.spawn { [results] in
      let answer = await call(scene.server)
      scene.simulation.record("client", "\(name): \(answer.shortDescription)")
      results[1] = answer
    }
  }

  /// Nil as long as it waits.
  var result: Answer? { results[1] }
  var resultDescription: String { result?.shortDescription ?? "it still waits" }
}

extension ReadsChapter {
  /// Stands for the next term, and gets every vote at once.
  func win(with peers: [ServerID]) {
    let request = becomeCandidate()
    for peer in peers where report.role == .candidate {
      receive(RequestVote.Reply(term: request.term, voteGranted: true), from: peer, to: request)
    }
  }
}
