internal import Contracts
package import Grading
package import RaftTesting
internal import Simulator

extension ClusterGrader {
  package static var costRule: Rule {
    Rule(
      "\(Scenario.properties.step).cost",
      "Code that does several times as much work as the solution passes with a note.",
      section: "chapter \(Scenario.chapter), The cluster")
  }

  /// Returns the checks that give a note if the answer costs several times as much as the solution.
  ///
  /// - Parameters:
  ///   - chapterLoads: The loads to run. `Load.followerDown` always follows them, because it
  ///     leaves a server down.
  ///   - hints: What to add to a note about a resource, such as an optional step that saves it.
  ///   - answer: What to measure, if the chapter's `State` isn't the server.
  ///   - reference: The solution's counterpart of `answer`.
  package static func costComparison(
    _ chapterLoads: [Load], usesLeases: Bool = false, hints: [Resource: String] = [:],
    answer: CostSubject = CostSubject(server: Server.self),
    reference: CostSubject? = ReferenceServer.type.map { CostSubject(server: $0) }
  ) -> [Check] {
    let loads: [Load] = chapterLoads + [Load.followerDown]
    let solutionCosts = SharedVariable<[Cost]?>(nil)
    // The solution has a check of its own, so that its crash or hang isn't taken for the answer's.
    let measurement = Check(costRule, call: ReferenceServer.call) {
      guard let reference else { return nil }
      // A side run has no number, so a cache hit doesn't renumber the runs of later checks.
      solutionCosts.value = try? RunLog.withSideRun {
        try GraderCache.value(named: usesLeases ? "costs-with-leases" : "costs") {
          try reference.costs(under: loads, usesLeases: usesLeases)
        }
      }
      return nil
    }
    let comparison = Check(costRule, call: "The cluster (comparing costs)") {
      let expected: [Cost] = solutionCosts.value ?? []
      var actual: [Cost]
      do {
        actual = try answer.costs(under: loads, usesLeases: usesLeases)
        if Resource.retainedValues.describeExcess(of: actual, over: expected, under: loads) != nil {
          // A cache of a limited size fills up, so only a leak grows when a load is repeated.
          let repeated = try answer.costs(
            under: loads.flatMap { [$0, $0] }, usesLeases: usesLeases)
          for index in actual.indices {
            actual[index][.retainedValues] = repeated[2 * index + 1][.retainedValues]
            actual[index].growingProperty = repeated[2 * index + 1].growingProperty
          }
        }
      } catch let error as SimulationError {
        throw Advice(note: "the cost comparison didn't finish with your code. \(error)")
      }
      guard expected.count == loads.count else {
        throw Advice(note: "costs weren't compared, because the code in Solutions didn't finish.")
      }
      let excesses = Resource.allCases.compactMap { resource in
        resource.describeExcess(of: actual, over: expected, under: loads).map { excess in
          hints[resource].map { "\(excess) \($0)" } ?? excess
        }
      }
      guard !excesses.isEmpty else { return nil }
      throw Advice(
        note: "on three servers, your code does much more work than the solution. "
          + excesses.prefix(3).joined(separator: " "))
    }
    return [measurement, comparison]
  }
}

extension Resource {
  /// Describes the first load under which the answer is over the limit, if there is one.
  fileprivate func describeExcess(of actual: [Cost], over expected: [Cost], under loads: [Load])
    -> String?
  {
    for (load, (answer, reference)) in zip(loads, zip(actual, expected)) {
      let maximum = limit(reference: reference[self], commands: reference[.clientRequests])
      guard load.resources.contains(self), answer[self] > maximum else { continue }
      let property = self == .retainedValues ? answer.growingProperty : nil
      return "The grader counted \(answer[self]) \(rawValue) \(load.description), compared with "
        + "\(max(reference[self], 0)) for the solution."
        + (property.map { " They keep piling up, mostly in `\($0)`." } ?? "")
    }
    return nil
  }
}
