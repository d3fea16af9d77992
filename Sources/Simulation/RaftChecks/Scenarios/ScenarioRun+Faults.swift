internal import RaftTesting

/// Makes sure that `simulate` either injects a scenario's fault, or says that it didn't.
extension ScenarioRun {
  /// Returns this run, with an earlier disk operation if the seed's own would never be reached.
  ///
  /// A run that fails is never changed, because it may be the replay of a grader's failure. Manual
  /// faults have no say either, so that adding one can't change what happens before it.
  func reachingFault() throws -> ScenarioRun {
    guard let fault = scenario.fault, fault.awaitsDiskOperation else { return self }
    var run: ScenarioRun = self
    run.manualFaults = nil
    for count in [ClusterHarness.allDiskOperations, 32, 8, 2] {
      run.diskOperationCount = count
      let result: Result = try run.execute(tracing: true)
      if result.violation != nil || fault.occurs(in: result.outcome.events) { break }
    }
    run.manualFaults = manualFaults
    return run
  }

  /// Returns a remark if the scenario's fault isn't in a traced run.
  func missingFaultRemark(for result: Result) -> String? {
    // With `--keep`, the first line already says how many faults there are.
    guard selection == nil, let fault = scenario.fault, !fault.occurs(in: result.outcome.events)
    else { return nil }
    guard result.violation == nil else { return fault.absenceDescription }
    let advice: String = members.count < 3 ? "more servers, or another seed" : "another seed"
    return "\(fault.absenceDescription) Try \(advice)."
  }
}
