internal import Contracts
internal import Grading
internal import Raft
internal import Simulator
internal import Synchronization
internal import Tracing

/// A scenario with its servers and its seed: the same run every time, traced or not.
struct ScenarioRun<Scenario: ClusterScenario>: Sendable {
  struct Result: Sendable {
    let outcome: ClusterOutcome
    /// What the story of the run says last.
    let remarks: [String]
    /// What the scenario has found.
    let scenarioViolation: RuleViolation?

    /// Whether it is wrong even if messages are lost: lost messages may only excuse a lack of
    /// progress.
    var isUnsafe: Bool { !outcome.misuses.isEmpty || !outcome.violations.isEmpty }

    /// What is wrong, if anything: misuse and broken invariants first, since they end a run.
    var violation: RuleViolation? {
      outcome.misuses.first.map { Scenario.properties.hostContract.violation($0.summary) }
        ?? outcome.violations.first.map { Scenario.properties.rule(for: $0).violation($0.summary) }
        ?? scenarioViolation
    }
  }

  /// How many rows of the diagram a verdict shows: the last ones, which led to the breach.
  private static var diagramRowCount: Int { 10 }

  let scenario: Scenario
  let members: [any RaftServer.Type]
  var seed: UInt64
  /// Which faults happen of those that chance brings; nil for all that it brings with this seed.
  var selection: FaultSelection?
  /// Which messages are lost that would have arrived.
  var dropped: DroppedMessages
  /// The faults that a person adds by hand.
  var manualFaults: ManualFaults?

  init(
    _ scenario: Scenario, members: [any RaftServer.Type], seed: UInt64,
    keeping kept: FaultSelection? = nil,
    dropping lost: DroppedMessages? = nil, manualFaults: ManualFaults? = nil
  ) {
    self.scenario = scenario
    self.members = members
    self.seed = seed
    self.selection = kept
    self.dropped = lost ?? DroppedMessages()
    self.manualFaults = manualFaults
  }

  /// How many servers, and what goes wrong.
  var setupDescription: String {
    var text = members.count == 1 ? "1 server" : "\(members.count) servers"
    text += ", faults: \(scenario.rawValue)"
    if let selection {
      text += ", \(selection.numbers.isEmpty ? "none" : "\(selection.numbers.count)") of them"
    }
    if dropped.numbers.count == 1 { text += ", 1 message lost" }
    if dropped.numbers.count > 1 { text += ", \(dropped.numbers.count) messages lost" }
    return text
  }

  /// The command that shows this run.
  var command: String {
    "swift run workbook simulate \(Scenario.chapter) --servers \(members.count) --seed \(seed)"
      + (scenario == .none ? "" : " --faults \(scenario.rawValue)")
      + (selection.map { " --keep \($0)" } ?? "")
      + (dropped.numbers.isEmpty ? "" : " --lose \(dropped)")
      + (manualFaults.map { " --by-hand '\($0)'" } ?? "")
  }

  /// The faults that chance brings, as far as they are kept.
  var plan: FaultPlan {
    let plan = scenario.faultPlan(servers: members.count, seed: selection?.seed ?? seed)
    return selection?.applied(to: plan) ?? plan
  }

  func execute(tracing: Bool) throws -> Result {
    var options = ClusterOptions()
    scenario.configure(&options, servers: members.count, seed: seed)
    if tracing { options.isTraced = true }
    options.droppedMessages = dropped.numbers
    let limits = SimulationLimits(maxSteps: 5_000_000, trapsAtStepLimit: true, jobTimeout: 1)
    let run = ClusterRun(
      members, seed: seed, plan: manualFaults?.plan ?? .none, duration: .zero, options: options,
      limits: limits)
    let end = Mutex((remarks: [String](), found: RuleViolation?.none))
    let outcome = try run.outcome { [scenario, plan, manualFaults] cluster in
      do {
        let remarks = try await scenario.run(in: ClusterHarness(cluster, Scenario.properties), plan)
        end.withLock { $0.remarks = remarks }
      } catch let problem as RuleViolation {
        // With faults made by hand, the run need not keep the promises of its scenario.
        if manualFaults == nil { end.withLock { $0.found = problem } }
      }
      guard let manualFaults else { return }
      await cluster.run(
        for: max(.zero, manualFaults.plan.end + ManualFaults.settlingTime - cluster.now))
    }
    let (remarks, found) = end.withLock { $0 }
    return Result(outcome: outcome, remarks: remarks, scenarioViolation: found)
  }

  /// Plays, and throws what is wrong, if something is.
  ///
  /// - Parameter seat: the learner's server, where the others are the reference's; nil where all
  ///   are the learner's. A run among the reference's servers cannot be played again by a command.
  @discardableResult
  func grade(learnerID: ServerID? = nil) throws -> ClusterOutcome {
    let result = try execute(tracing: false)
    if let leak = result.outcome.leaks.first { throw leak }
    guard let problem = result.violation else { return result.outcome }
    throw ShrinkableViolation(violation: try annotated(problem, learnerID: learnerID)) {
      var shrinking = Shrinker(of: self, violating: problem.rule)
      let smaller = shrinking.smallest()
      guard let problem = try smaller.execute(tracing: false).violation else { return nil }
      return try smaller.annotated(problem, learnerID: learnerID)
    }
  }

  /// What is wrong in this run, with its story.
  private func annotated(
    _ problem: RuleViolation, learnerID: ServerID?
  ) throws -> RuleViolation {
    var finding = problem
    finding.facts.insert(Fact("cluster", setupDescription), at: 0)
    // The same run once more, this time with a trace: it is the same to the last event.
    let trace = trace(of: try execute(tracing: true), learnerID: learnerID)
    finding.diagram = SequenceDiagram(problem.isAboutClients ? trace.clientEventsOnly : trace)
      .tail(Self.diagramRowCount)
    finding.recording = trace
    if let learnerID {
      finding.facts.append(Fact("yours is", "\(learnerID), the others are the reference's"))
    } else {
      finding.replayCommand = command
    }
    return finding
  }
}

// MARK: - As a story

extension ScenarioRun {
  /// One line per thing worth telling, or a diagram. The last lines say how the run ended.
  func narration(of result: Result, asDiagram: Bool = false, width: Int) -> [String] {
    let outcome = result.outcome
    var lines = ["\(setupDescription), seed \(seed)", ""]
    lines +=
      asDiagram
      ? SequenceDiagram(trace(of: result)).lines(width: width) + ["", SequenceDiagram.legend, ""]
      : ClusterNarrator.lines(outcome.events, width: width) + [""]
    if !outcome.logs.rows.allSatisfy(\.log.isEmpty) {
      lines += outcome.logs.lines(width: width) + [""]
    }
    let end =
      if result.isUnsafe {
        "That must not happen, and the run ends here."
      } else if let found = result.scenarioViolation {
        found.summary
      } else if let agreement = outcome.liveness.agreement {
        "In the end \(agreement.leader) leads term \(agreement.term)."
      } else {
        "In the end no server leads."
      }
    return lines + result.remarks + [end]
  }

  /// A run that was played tracing; what is wrong with it stands at its end.
  func trace(of result: Result, learnerID: ServerID? = nil) -> Trace {
    var trace = Trace(
      header: Trace.Header(
        chapter: Scenario.chapter, servers: members.count, seed: seed,
        scenario: scenario.rawValue, command: learnerID == nil ? command : nil, seat: learnerID),
      events: result.outcome.events)
    if let problem = result.violation {
      // What came after the mistake does not explain it.
      if let time = problem.time { trace.events.removeAll { $0.time > time.nanoseconds } }
      trace.fail(
        problem.rule.id, problem.summary, at: problem.time ?? result.outcome.time)
    }
    return trace
  }
}

extension Trace {
  /// The run without what servers sent each other and changed by that.
  fileprivate var clientEventsOnly: Trace {
    var trace = self
    trace.events.removeAll {
      [.sent, .delivered, .lost, .changed].contains($0.kind)
        || $0.kind == .called && $0.word != "propose"
    }
    return trace
  }
}
