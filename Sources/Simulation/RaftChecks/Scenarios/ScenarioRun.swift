internal import Contracts
internal import Grading
internal import Platform
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization
internal import Tracing

/// A scenario, its servers and a seed. The run is deterministic, whether or not it's traced.
struct ScenarioRun<Scenario: ClusterScenario>: Sendable {
  struct Result: Sendable {
    let outcome: ClusterOutcome
    /// Lines to show at the end of the narration.
    let remarks: [String]
    /// The scenario's own failed expectation, if any.
    let scenarioViolation: RuleViolation?

    /// Whether the run violated safety. Unlike liveness, safety must hold despite message loss.
    var isUnsafe: Bool { !outcome.misuses.isEmpty || !outcome.violations.isEmpty }

    /// The failure to report. Host misuses and invariant violations take priority.
    var violation: RuleViolation? {
      let properties = Scenario.properties
      return outcome.misuses.first.map {
        properties.hostContract.violation($0.summary, expected: $0.expected, actual: $0.actual)
      } ?? outcome.violations.first.map { properties.violation(for: $0) } ?? scenarioViolation
    }
  }

  let scenario: Scenario
  let members: [any ServerContract.Type]
  var seed: UInt64
  /// The subset of the random faults to inject, or nil for all of them.
  var selection: FaultSelection?
  /// Messages to drop that would otherwise be delivered.
  var dropped: DroppedMessages
  var manualFaults: ManualFaults?
  /// How many of a server's disk operations the seed can choose from.
  var diskOperationCount: UInt64 = ClusterHarness.allDiskOperations

  init(
    _ scenario: Scenario, members: [any ServerContract.Type], seed: UInt64,
    selection: FaultSelection? = nil, dropped: DroppedMessages? = nil,
    manualFaults: ManualFaults? = nil
  ) {
    self.scenario = scenario
    self.members = members
    self.seed = seed
    self.selection = selection
    self.dropped = dropped ?? DroppedMessages()
    self.manualFaults = manualFaults
  }

  var setupDescription: String {
    var description = members.count == 1 ? "1 server" : "\(members.count) servers"
    let hasOnlyManualFaults = scenario == .none && manualFaults != nil
    description += ", faults: \(hasOnlyManualFaults ? "yours" : scenario.rawValue)"
    if manualFaults != nil, !hasOnlyManualFaults { description += " and yours" }
    if let selection {
      description += " (\(selection.numbers.isEmpty ? "none" : "\(selection.numbers.count)") kept)"
    }
    if dropped.numbers.count == 1 { description += ", 1 message dropped" }
    if dropped.numbers.count > 1 { description += ", \(dropped.numbers.count) messages dropped" }
    return description
  }

  var replayCommand: WorkbookCommand {
    var command: WorkbookCommand =
      "simulate \(Scenario.chapter) --servers \(members.count) --seed \(seed)"
    if scenario != .none { command.add("--faults", scenario.rawValue) }
    if let selection { command.add("--keep", selection) }
    if !dropped.numbers.isEmpty { command.add("--drop", dropped) }
    if let manualFaults { command.add("--inject", manualFaults) }
    return command
  }

  var plan: FaultPlan {
    let plan = scenario.faultPlan(servers: members.count, seed: selection?.seed ?? seed)
    return selection?.applied(to: plan) ?? plan
  }

  func execute(tracing: Bool) throws -> Result {
    let world = world
    var options = world?.options ?? ClusterOptions()
    if world == nil { scenario.configure(&options, servers: members.count, seed: seed) }
    if tracing { options.isTraced = true }
    options.droppedMessages = dropped.numbers
    var limits: SimulationLimits = .grading(maxSteps: 5_000_000)
    limits.maxStepsPerInstant = 1_000_000
    let run = ClusterRun(members, seed: seed, duration: .zero, options: options, limits: limits)
    let report = Mutex((remarks: [String](), violation: RuleViolation?.none))
    let outcome = try run.outcome { [scenario, plan, manualFaults] cluster in
      manualFaults?.schedule(on: cluster) { remark in report.withLock { $0.remarks.append(remark) }
      }
      do {
        var harness = ClusterHarness(cluster, Scenario.properties)
        harness.diskOperationCount = diskOperationCount
        let remarks =
          if let world {
            try await SwarmRun(harness, in: world).run()
          } else {
            try await scenario.run(in: harness, plan)
          }
        report.withLock { $0.remarks += remarks }
      } catch let violation as RuleViolation {
        // Manual faults can legitimately prevent the scenario from meeting its expectations.
        if manualFaults == nil { report.withLock { $0.violation = violation } }
      }
      guard let manualFaults else { return }
      await cluster.run(
        for: max(.zero, manualFaults.endTime - cluster.now))
    }
    let (remarks, violation) = report.withLock { $0 }
    return Result(outcome: outcome, remarks: remarks, scenarioViolation: violation)
  }

  /// Runs the scenario and throws its failure, if any.
  ///
  /// - Parameter learnerID: The learner's server in a cluster of reference servers, or nil if
  ///   every server is the learner's. A mixed cluster has no replay command.
  @discardableResult
  func grade(learnerID: ServerID? = nil) throws -> ClusterOutcome {
    try grade(execute(tracing: false), learnerID: learnerID)
  }

  @discardableResult
  func grade(_ result: Result, learnerID: ServerID? = nil) throws -> ClusterOutcome {
    if let leak = result.outcome.leaks.first { throw leak }
    guard let violation = result.violation else { return result.outcome }
    throw ShrinkableViolation(violation: try annotated(violation, learnerID: learnerID)) {
      var shrinker = Shrinker(run: self, rule: violation.rule)
      let smaller =
        scenario.isSwarm ? withFewerFeatures(violating: violation.rule) : shrinker.smallestRun()
      guard let violation = try smaller.execute(tracing: false).violation else { return nil }
      return try smaller.annotated(violation, learnerID: learnerID)
    }
  }

  /// Returns the violation with this run's setup, diagram and replay command added.
  private func annotated(_ violation: RuleViolation, learnerID: ServerID?) throws -> RuleViolation {
    var annotated = violation
    let setup = [Fact("cluster", setupDescription)] + (world?.facts ?? [])
    annotated.facts.insert(contentsOf: setup, at: 0)
    // The run is deterministic, so repeating it with tracing on produces the same events.
    let trace = trace(of: try execute(tracing: true), learnerID: learnerID)
    annotated.run = RunLog.currentRun
    annotated.addEvidence(from: trace)
    annotated.recording = trace
    if let learnerID {
      annotated.facts.append(Fact("your server", "\(learnerID) (the others are reference servers)"))
    } else {
      annotated.replayCommand = replayCommand
    }
    return annotated
  }
}

// MARK: - Output

extension ScenarioRun {
  func narration(of result: Result, asDiagram: Bool = false, width: Int) -> [String] {
    let outcome = result.outcome
    let style = TextStyle(width: width, usesColor: false)
    let facts = (world?.facts ?? []).flatMap {
      style.wrapped("\($0.label): \($0.value)", indent: 2)
    }
    var lines = ["\(setupDescription), seed \(seed)"] + facts + [""]
    if asDiagram {
      lines += SequenceDiagram(trace(of: result)).lines(width: width)
      lines += ["", SequenceDiagram.legend, ""]
      let printed = outcome.printedLines.sorted { $0.key < $1.key }.flatMap(\.value)
      if !printed.isEmpty {
        lines += Transcript(printed).formatted(limit: .max, style: style) + [""]
      }
    } else {
      lines += ClusterNarrator.lines(outcome.events, printed: outcome.printedLines, width: width)
      lines.append("")
    }
    if !outcome.finalLogs.rows.allSatisfy(\.log.isEmpty) {
      lines += outcome.finalLogs.lines(width: width) + [""]
    }
    let conclusion =
      if let first = outcome.violations.first, first.time < outcome.time {
        "The run went on after a safety violation at "
          + "\(ClusterNarrator.timestamp(first.time).trimmed)."
      } else if result.isUnsafe {
        "The run stopped here because of a safety violation."
      } else if let violation = result.scenarioViolation {
        violation.summary
      } else if let agreement = outcome.liveness.agreement {
        "At the end, \(agreement.leader) is the leader in term \(agreement.term)."
      } else {
        "At the end, there is no leader."
      }
    lines += result.remarks.map { scenario.isSwarm ? "Note: \($0)" : $0 }
    if let remark = missingFaultRemark(for: result) { lines.append(remark) }
    return lines + [conclusion]
  }

  /// Returns the run's trace, ending at the failure, if any. The run must have had tracing on.
  ///
  /// - Parameter code: The code that the trace's command should run.
  func trace(of result: Result, learnerID: ServerID? = nil, running code: CodeSelection = .own)
    -> Trace
  {
    var trace = Trace(
      header: Trace.Header(
        chapter: Scenario.chapter, servers: members.count, seed: seed, scenario: scenario.rawValue,
        command: learnerID == nil ? replayCommand.line(running: code) : nil,
        learnerServer: learnerID),
      events: result.outcome.events)
    if let violation = result.violation {
      // Later events don't help to explain the failure.
      if let time = violation.time { trace.events.removeAll { $0.time > time.nanoseconds } }
      trace.recordFailure(
        violation.rule.id, violation.summary, at: violation.time ?? result.outcome.time)
    }
    return trace
  }
}
