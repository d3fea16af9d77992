internal import Grading
internal import RaftTesting

extension FaultSelection {
  /// Selects the faults that occur by `time`, limited to those in `selection` if there is one.
  init(_ selection: FaultSelection?, plan: FaultPlan, seed: UInt64, endTime time: Duration) {
    let occurred = plan.faults.indices
      .filter { plan.faults[$0].time <= time && plan.faults[$0].time < plan.endTime }
      .map { $0 + 1 }
    let numbers = occurred.filter { selection?.numbers.contains($0) ?? true }
    self.init(seed: selection?.seed ?? seed, Set(numbers))
  }

  /// Returns a copy of the plan that keeps only the selected faults and the final repairs.
  func applied(to plan: FaultPlan) -> FaultPlan {
    FaultPlan(
      plan.faults.enumerated()
        .filter { $0.element.time >= plan.endTime || numbers.contains($0.offset + 1) }
        .map(\.element))
  }
}
