package import Grading

/// A run of a simulated cluster, as `simulate` is asked for it.
package struct SimulationOptions {
  package let chapter: Chapter
  package let target: GradingTarget
  package var seed: UInt64
  package let serverCount: Int
  let faults: String
  /// Which of the random faults are kept, in the runner's words.
  let keepArguments: [String]
  /// Which messages are lost besides, in the runner's words.
  let loseArguments: [String]
  /// What is done by hand besides.
  package var manualFaults: ManualFaults?

  /// In the runner's words.
  package var runnerArguments: [String] {
    [
      "simulate", "\(chapter.number)", "--seed", "\(seed)", "--servers", "\(serverCount)",
      "--faults", faults,
    ] + keepArguments + loseArguments + (manualFaults.map { ["--by-hand", $0.description] } ?? [])
  }
}
