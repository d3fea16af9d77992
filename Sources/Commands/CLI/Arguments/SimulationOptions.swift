package import Grading

/// The `simulate` options that determine what happens in a simulated cluster.
package struct SimulationOptions {
  package let chapter: Chapter
  package let target: GradingTarget
  package var seed: UInt64
  package let serverCount: Int
  let faults: String
  /// The subset of the random faults to inject.
  let keptFaults: FaultSelection?
  let droppedMessages: DroppedMessages?
  /// The faults added with `--inject`.
  package var manualFaults: ManualFaults?

  package var request: RunnerRequest {
    let options: RunOptions = [
      .seed: seed, .servers: serverCount, .faults: faults, .keep: keptFaults,
      .drop: droppedMessages, .inject: manualFaults,
    ]
    return RunnerRequest(.simulate, chapter, options)
  }
}
