internal import Lab

extension KeptFaults {
  /// Those of a plan that happen by a time, among those that are kept already.
  init(_ kept: KeptFaults?, of plan: FaultPlan, seed: UInt64, until time: Duration) {
    let happened = plan.entries.indices
      .filter { plan.entries[$0].time <= time && plan.entries[$0].time < plan.end }
      .map { $0 + 1 }
    self.init(
      seed: kept?.seed ?? seed, Set(happened).intersection(kept?.numbers ?? Set(happened)))
  }

  /// The plan with these faults, and with its end.
  func of(_ plan: FaultPlan) -> FaultPlan {
    FaultPlan(
      plan.entries.enumerated()
        .filter { $0.element.time >= plan.end || numbers.contains($0.offset + 1) }
        .map(\.element))
  }
}
