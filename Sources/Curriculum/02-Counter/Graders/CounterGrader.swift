package import Contracts
package import Lab
internal import Raft
internal import Simulator

extension CounterChapter {
  package static var grader: any ChapterGrader.Type { CounterChecks<Self>.self }
}

/// The checks of chapter 2, on any `State` that keeps its contract.
enum CounterChecks<State: CounterChapter>: ChapterGrader {
  /// The checks of one step, in the order in which they are made.
  static func checks(on step: String, runs: Int = 0) -> [Check] {
    switch step {
    case "2.1": predict
    case "2.2": increment
    case "2.3": reentrancy
    case "2.4": lock
    case "2.5": tickets
    case "2.6": transfer
    case "2.7": peerCounters
    case "2.8": amdahl
    default: []
    }
  }

  /// A fresh `State`; objects that a step does not use can be left out.
  static func makeState(
    id: ServerID = 1, peers: [ServerID] = [], network: any Network = NoNetwork(),
    tickets: any Guarded = GuardedRecord()
  ) -> State {
    State(id: id, peers: peers, network: network, tickets: tickets)
  }
}
