package import Contracts
package import Grading
internal import Raft
internal import Simulator

extension CounterContract {
  package static var grader: any ChapterGrader.Type { CounterChecks<Self>.self }
}

/// The grader for chapter 2.
enum CounterChecks<State: CounterContract>: SimulationProvider, ExplorationProvider {
  static func checks(for step: StepID, extraRuns: Int = 0) -> [Check] {
    switch step {
    case "2.1": racePredictionChecks
    case "2.2": atomicUpdateChecks
    case "2.3": reentrancyChecks
    case "2.4": asyncLockChecks
    case "2.5": ticketChecks
    case "2.6": transferChecks
    case "2.7": peerCounterChecks
    case "2.8": contentionChecks
    default: []
    }
  }

  /// Creates a `State`, with defaults for the dependencies that a step doesn't use.
  static func makeState(
    id: ServerID = 1, peers: [ServerID] = [], network: any Network = NoNetwork(),
    tickets: any IntMutex = SimulatedMutex()
  ) -> State {
    State(id: id, peers: peers, network: network, lastTicket: tickets)
  }
}

extension CheckContext {
  /// Returns a violation attributed to `function`, or to the function under test if that's nil.
  func violation(
    _ summary: String, _ facts: [Fact] = [], expected: String, actual: String, function: String?
  ) -> RuleViolation {
    var violation = violation(summary, facts, expected: expected, actual: actual)
    if let function { violation.functions = [function] }
    return violation
  }
}
