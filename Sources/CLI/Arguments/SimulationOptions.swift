package import Grading

/// The options of `simulate` that determine a simulated cluster's run.
package struct SimulationOptions {
  package let chapter: Chapter
  package let target: GradingTarget
  package var seed: UInt64
  package let serverCount: Int
  let faults: String
  /// The runner arguments that select a subset of the random faults.
  let keepArguments: [String]
  /// The runner arguments that drop specific messages.
  let loseArguments: [String]
  /// The faults added with `--by-hand`.
  package var manualFaults: ManualFaults?

  package var runnerArguments: [String] {
    [
      "simulate", "\(chapter.number)", "--seed", "\(seed)", "--servers", "\(serverCount)",
      "--faults", faults,
    ] + keepArguments + loseArguments + (manualFaults.map { ["--by-hand", $0.description] } ?? [])
  }
}
