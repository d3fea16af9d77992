package import Contracts
package import Tracing

/// Grades a chapter's `State`. Refinements of this protocol add the other runner commands.
package protocol ChapterGrader {
  /// Returns a step's checks in order. A cluster step gets `extraRuns` additional runs.
  static func checks(for step: StepID, extraRuns: Int) -> [Check]
}

/// The solution's server, which a runner supplies because the graders don't link the solutions.
///
/// It's only for notes on cost. No verdict may depend on it.
package enum ReferenceServer {
  /// The `call` of a check that runs the solution. If a process ends there, it's run again without.
  package static let call: String = "The solution (measuring costs)"

  /// The solution's `State` while a runner creates a step's checks, and otherwise nil.
  @TaskLocal package static var state: Any.Type?

  /// The same type, if it's a server. In chapter 7, it's a client.
  package static var type: (any ServerContract.Type)? { state as? any ServerContract.Type }
}

package protocol SimulationProvider: ChapterGrader {
  /// Returns the run that `simulate` shows, or nil if the options don't select a run.
  static func simulate(_ options: RunOptions) throws -> RunOutput?
}

package protocol ExplorationProvider: ChapterGrader {
  /// Returns the run that `explore` shows, or nil if the options don't select a run.
  static func explore(_ options: RunOptions) throws -> RunOutput?
}

package protocol PuzzleProvider: ChapterGrader {
  /// Plays the learner's moves on the flawed servers, and then on the learner's own.
  ///
  /// Those may crash, so this publishes a more complete report after each stage.
  static func playPuzzles(publish: (PuzzleReport) throws -> Void) throws
}

package protocol BenchmarkProvider: ChapterGrader {
  /// Runs a workload of a known size. Returns nil if it doesn't complete.
  static func benchmark(_ options: RunOptions) throws -> RunOutput?
}

package protocol HistoryChecker: ChapterGrader {
  /// Runs the chapter's linearizability checker on a history, and returns the lines to print.
  static func checkLinearizability(_ history: ClientHistory, width: Int) throws -> [String]
}

package protocol ModelCheckProvider: ChapterGrader {
  /// Model-checks small clusters, and returns whether they're safe. `clock` returns nanoseconds.
  static func modelCheck(
    _ options: RunOptions, clock: @escaping @Sendable () -> Int64, report: (String) -> Void
  ) throws -> Bool
}

/// The lines to print for a run, and the data that can be written to files.
package enum RunOutput: Sendable {
  case lines([String])
  case cluster([String], Trace, ClientHistory)
  case history([String], [ClientOperation])
  case trace(Trace)
}
