package import Contracts
internal import Curriculum
package import Lab
internal import Raft
internal import RaftLab
internal import Simulator

extension ReadsChapter {
  package static var grader: any ChapterGrader.Type { ReadsChecks<Self>.self }
}

/// The checks of chapter 8, on any `State` that keeps its contract.
enum ReadsChecks<State: ReadsChapter>: ClusterGrader {
  typealias Server = State
  typealias Scenario = ReadsScenario

  /// - Parameter runs: how many more clusters step 8.7 plays than it always does.
  static func checks(on step: String, runs: Int) -> [Check] {
    switch step {
    case "8.1": ownEntry
    case "8.2": readIndex
    case "8.3": stillLeader
    case "8.4": reading
    case "8.5": steppingDown
    case "8.6": onAnyServer
    case "8.7": cluster + more(runs, of: [(.random, servers: 1...5)])
    case "8.8": oneRoundForMany
    case "8.9": leases
    default: []
    }
  }
}

/// A call that may take its time, and what it returns.
struct Asked<Answer: Describable & Sendable>: Sendable {
  private let answers = Answers<Answer>()

  init<State: ReadsChapter>(
    _ scene: Scene<State>, _ name: String,
    _ call: @escaping @Sendable (State) async -> Answer
  ) {
    scene.simulation.record("client", "calls \(name)")
    scene.simulation.spawn { [answers] in
      let answer = await call(scene.server)
      scene.simulation.record("client", "\(name): \(answer.told)")
      answers[1] = answer
    }
  }

  /// Nil as long as it waits.
  var answer: Answer? { answers[1] }
  var told: String { answer?.told ?? "it still waits" }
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
