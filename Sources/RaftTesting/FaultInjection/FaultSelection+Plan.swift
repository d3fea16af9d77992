internal import Grading

extension FaultSelection {
  /// Those of a plan that happen by a time, among those that are kept already.
  init(_ kept: FaultSelection?, of plan: FaultPlan, seed: UInt64, until time: Duration) {
    let happened = plan.faults.indices
      .filter { plan.faults[$0].time <= time && plan.faults[$0].time < plan.end }
      .map { $0 + 1 }
    self.init(
      seed: kept?.seed ?? seed, Set(happened).intersection(kept?.numbers ?? Set(happened)))
  }

  /// The plan with these faults, and with its end.
  func applied(to plan: FaultPlan) -> FaultPlan {
    FaultPlan(
      plan.faults.enumerated()
        .filter { $0.element.time >= plan.end || numbers.contains($0.offset + 1) }
        .map(\.element))
  }
}
