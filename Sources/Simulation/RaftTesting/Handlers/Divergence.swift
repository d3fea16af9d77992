internal import Grading
internal import Raft
internal import Simulator

/// A transition that no correct server would make, with the path that led to it.
struct Divergence: Sendable {
  let path: EventPath
  let transitions: [AnyTransition]
  let failure: RuleFailure
  /// Whether the chapter's servers have a log.
  let hasLog: Bool
  /// The run in which the transition happened. Shrinking goes on to try others.
  let run: Int? = RunLog.currentRun

  var violation: RuleViolation {
    var violation = RuleViolation(
      failure.rule, summary, facts: historyFacts + transitionFacts,
      expected: labeled(failure.expected), actual: labeled(failure.actual))
    violation.functions = lastTransition.suspects(for: failure)
    violation.run = run
    return violation
  }

  private var lastTransition: AnyTransition { transitions[transitions.count - 1] }
  private var server: ServerID { path.start.serverID }

  private var summary: String {
    if let summary = failure.summary { return summary }
    let occasion: String = lastTransition.call.narration
    guard let premise = failure.premise else {
      return "\(server) \(outcomeDescription) when \(occasion)."
    }
    let subject: String = failure.source == .output ? "returned a value" : "ended up with a value"
    return "\(server) \(subject) for `\(failure.name)` that doesn't match its `\(premise.name)` "
      + "when \(occasion)."
  }

  private func labeled(_ value: String) -> String {
    guard failure.name.isEmpty else { return "\(failure.name) \(value)" }
    return hasLog ? value : value.withoutEmptyLogFields
  }

  /// What the server did wrong, for the default summary.
  private var outcomeDescription: String {
    switch failure.source {
    case .output where !failure.name.isEmpty: "returned the wrong value for `\(failure.name)`"
    case .state: "ended up with the wrong value for `\(failure.name)`"
    case .timer where RecordedTimer.Effect(rawValue: failure.actual) != nil:
      "\(failure.actual) its \(failure.name)"
    case .timer where failure.actual == "unchanged": "left its \(failure.name) unchanged"
    case .timer: "was left without a running \(failure.name)"
    case nil where lastTransition.outputDescription == nil: "ended up in the wrong state"
    case .output, nil: "returned the wrong result"
    }
  }

  /// Facts that describe the cluster and the calls leading up to the failure.
  private var historyFacts: [Fact] {
    var facts = [Fact("cluster", path.start.shortDescription)]
    guard transitions.count > 1 else { return facts }
    facts.append(Fact("history", "\(server) starts as \(transitions[0].before.shortDescription)"))
    for transition in transitions.dropLast() {
      let changes = transition.after.describeChanges(since: transition.before)
      let outcome = changes.isEmpty ? transition.outputDescription ?? "no change" : changes
      facts.append(Fact("then", "\(transition.call.description(hasLog: hasLog)) → \(outcome)"))
    }
    return facts
  }

  private var transitionFacts: [Fact] {
    let call = lastTransition.call
    let isMessage = call is any RaftRequest || call is VoteReplyCall || call is AppendReplyCall
    var facts = [
      Fact("\(server) before", lastTransition.before.shortDescription),
      Fact(isMessage ? "received" : "call", call.description(hasLog: hasLog)),
    ]
    if failure.source == nil, lastTransition.outputDescription != nil {
      facts.append(Fact("\(server) after", lastTransition.after.shortDescription))
    }
    if let premise = failure.premise {
      facts.append(Fact("given", "\(premise.name) \(premise.value)"))
    }
    return facts
  }
}
