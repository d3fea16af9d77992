package import Contracts
package import Grading
package import Raft
internal import RaftTesting

extension Check {
  /// Returns a check that `init` restores the persisted state, and assumes nothing more.
  package static func initialState<State: ServerContract>(
    of _: State.Type, step: StepID, log: Log = Log()
  ) -> Check {
    let statement =
      log.isEmpty
      ? "A server starts as a follower, with its persisted term and vote."
      : "A server starts as a follower, with its persisted state and nothing committed or applied."
    let logDescription: String = log.isEmpty ? "" : ", log \(log.shortDescription)"
    return Check("\(step).initial-state", statement, section: "Figure 2", call: "init(setup)") {
      check in
      for vote: ServerID? in [nil, 1, 2] {
        let saved = PersistentState(currentTerm: 3, votedFor: vote, log: log)
        try check.withServer(State.self, saved: saved) { harness in
          let report = await harness.server.report
          try check.expect(
            "S1 restarted in the wrong state.",
            [Fact("persisted", "term 3, votedFor \(vote.shortDescription)\(logDescription)")],
            equal: ComparedValue("role", expected: .follower, actual: report.role) {
              $0.rawValue
            },
            ComparedValue("currentTerm", expected: saved.currentTerm, actual: report.currentTerm),
            ComparedValue("votedFor", expected: vote, actual: report.votedFor) {
              $0.shortDescription
            },
            ComparedValue("log", expected: log, actual: report.log) { $0.fullDescription },
            ComparedValue("commitIndex", expected: 0, actual: report.commitIndex),
            ComparedValue("lastApplied", expected: 0, actual: report.lastApplied))
        }
      }
    }
  }
}
