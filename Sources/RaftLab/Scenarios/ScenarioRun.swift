internal import Contracts
internal import Lab
internal import Raft
internal import Simulator
internal import Synchronization

/// A scenario with its servers and its seed: the same run every time, traced or not.
struct ScenarioRun<Scenario: ClusterScenario>: Sendable {
  struct Result: Sendable {
    let outcome: ClusterOutcome
    /// What the story of the run says last.
    let remarks: [String]
    /// What the scenario has found.
    let found: Finding?

    /// Whether it is wrong even if messages are lost: lost messages may only excuse a lack of
    /// progress.
    var isUnsafe: Bool { !outcome.misuses.isEmpty || !outcome.broken.isEmpty }

    /// What is wrong, if anything: misuse and broken invariants first, since they end a run.
    var problem: Finding? {
      outcome.misuses.first.map { Scenario.promises.manners.broken($0.sentence) }
        ?? outcome.broken.first.map { Scenario.promises.rule(for: $0).broken($0.sentence) } ?? found
    }
  }

  /// How many rows of the diagram a verdict shows: the last ones, which led to the breach.
  private static var rowsShown: Int { 10 }

  let scenario: Scenario
  let members: [any RaftServer.Type]
  var seed: UInt64
  /// Which faults happen of those that chance brings; nil for all that it brings with this seed.
  var kept: KeptFaults?
  /// Which messages are lost that would have arrived.
  var lost: LostMessages
  /// The faults that a person adds by hand.
  var byHand: HandMadeFaults?

  init(
    _ scenario: Scenario, members: [any RaftServer.Type], seed: UInt64,
    keeping kept: KeptFaults? = nil,
    losing lost: LostMessages? = nil, byHand: HandMadeFaults? = nil
  ) {
    self.scenario = scenario
    self.members = members
    self.seed = seed
    self.kept = kept
    self.lost = lost ?? LostMessages()
    self.byHand = byHand
  }

  /// How many servers, and what goes wrong.
  var cast: String {
    var text = members.count == 1 ? "1 server" : "\(members.count) servers"
    text += ", faults: \(scenario.rawValue)"
    if let kept { text += ", \(kept.numbers.isEmpty ? "none" : "\(kept.numbers.count)") of them" }
    if lost.numbers.count == 1 { text += ", 1 message lost" }
    if lost.numbers.count > 1 { text += ", \(lost.numbers.count) messages lost" }
    return text
  }

  /// The command that shows this run.
  var command: String {
    "swift run workbook simulate \(Scenario.chapter) --servers \(members.count) --seed \(seed)"
      + (scenario == .none ? "" : " --faults \(scenario.rawValue)")
      + (kept.map { " --keep \($0)" } ?? "")
      + (lost.numbers.isEmpty ? "" : " --lose \(lost)")
      + (byHand.map { " --by-hand '\($0)'" } ?? "")
  }

  /// The faults that chance brings, as far as they are kept.
  var plan: FaultPlan {
    let plan = scenario.plan(servers: members.count, seed: kept?.seed ?? seed)
    return kept?.of(plan) ?? plan
  }

  func play(tracing: Bool) throws -> Result {
    var options = ClusterOptions()
    scenario.adjust(&options, servers: members.count, seed: seed)
    if tracing { options.isTraced = true }
    options.lostMessages = lost.numbers
    let limits = Limits(steps: 5_000_000, trapsWhenEndless: true, watchdog: 1)
    let run = ClusterRun(
      members, seed: seed, plan: byHand?.plan ?? .none, duration: .zero, options: options,
      limits: limits)
    let end = Mutex((remarks: [String](), found: Finding?.none))
    let outcome = try run.outcome { [scenario, plan, byHand] cluster in
      do {
        let remarks = try await scenario.play(in: ClusterScene(cluster, Scenario.promises), plan)
        end.withLock { $0.remarks = remarks }
      } catch let problem as Finding {
        // With faults made by hand, the run need not keep the promises of its scenario.
        if byHand == nil { end.withLock { $0.found = problem } }
      }
      guard let byHand else { return }
      await cluster.run(for: max(.zero, byHand.plan.end + HandMadeFaults.aftermath - cluster.now))
    }
    let (remarks, found) = end.withLock { $0 }
    return Result(outcome: outcome, remarks: remarks, found: found)
  }

  /// Plays, and throws what is wrong, if something is.
  ///
  /// - Parameter seat: the learner's server, where the others are the reference's; nil where all
  ///   are the learner's. A run among the reference's servers cannot be played again by a command.
  @discardableResult
  func judge(among seat: ServerID? = nil) throws -> ClusterOutcome {
    let result = try play(tracing: false)
    if let leak = result.outcome.leaks.first { throw leak }
    guard let problem = result.problem else { return result.outcome }
    throw ShrinkableFinding(finding: try finding(problem, among: seat)) {
      var shrinking = Shrinking(of: self, breaking: problem.rule)
      let smaller = shrinking.smallest()
      guard let problem = try smaller.play(tracing: false).problem else { return nil }
      return try smaller.finding(problem, among: seat)
    }
  }

  /// What is wrong in this run, with its story.
  private func finding(
    _ problem: Finding, among seat: ServerID?
  ) throws -> Finding {
    var finding = problem
    finding.facts.insert(Fact("cluster", cast), at: 0)
    // The same run once more, this time with a trace: it is the same to the last event.
    let trace = trace(of: try play(tracing: true), seat: seat)
    finding.diagram = Diagram(problem.isAboutClients ? trace.ofClients : trace)
      .end(Self.rowsShown)
    finding.recording = trace
    if let seat {
      finding.facts.append(Fact("yours is", "\(seat), the others are the reference's"))
    } else {
      finding.replay = command
    }
    return finding
  }
}

// MARK: - As a story

extension ScenarioRun {
  /// One line per thing worth telling, or a diagram. The last lines say how the run ended.
  func story(of result: Result, asDiagram: Bool = false, width: Int) -> [String] {
    let outcome = result.outcome
    var lines = ["\(cast), seed \(seed)", ""]
    lines +=
      asDiagram
      ? Diagram(trace(of: result)).lines(width: width) + ["", Diagram.legend, ""]
      : ClusterStory.lines(outcome.events, width: width) + [""]
    if !outcome.logs.rows.allSatisfy(\.log.isEmpty) {
      lines += outcome.logs.lines(width: width) + [""]
    }
    let end =
      if result.isUnsafe {
        "That must not happen, and the run ends here."
      } else if let found = result.found {
        found.happened
      } else if let agreement = outcome.liveness.agreement {
        "In the end \(agreement.leader) leads term \(agreement.term)."
      } else {
        "In the end no server leads."
      }
    return lines + result.remarks + [end]
  }

  /// A run that was played tracing; what is wrong with it stands at its end.
  func trace(of result: Result, seat: ServerID? = nil) -> Trace {
    var trace = Trace(
      header: Trace.Header(
        chapter: Scenario.chapter, servers: members.count, seed: seed,
        scenario: scenario.rawValue, command: seat == nil ? command : nil, seat: seat),
      events: result.outcome.events)
    if let problem = result.problem {
      // What came after the mistake does not explain it.
      if let time = problem.time { trace.events.removeAll { $0.time > time.nanoseconds } }
      trace.fail(
        problem.rule.id, problem.happened, at: problem.time ?? result.outcome.time)
    }
    return trace
  }
}

extension Trace {
  /// The run without what servers sent each other and changed by that.
  fileprivate var ofClients: Trace {
    var trace = self
    trace.events.removeAll {
      [.sent, .delivered, .lost, .changed].contains($0.kind)
        || $0.kind == .called && $0.word != "propose"
    }
    return trace
  }
}
