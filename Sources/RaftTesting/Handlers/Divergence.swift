internal import Grading
internal import Raft

/// A transition that no correct server would make, with the path that led to it.
struct Divergence: Sendable {
  let path: EventPath
  let transitions: [AnyTransition]
  let breach: RuleBreach

  var violation: RuleViolation {
    var violation = RuleViolation(
      breach.rule, summary, facts: historyFacts + transitionFacts,
      expected: labeled(breach.expected), actual: labeled(breach.actual))
    violation.functions = last.functions
    return violation
  }

  private var last: AnyTransition { transitions[transitions.count - 1] }
  private var server: ServerID { path.start.serverID }

  private var summary: String {
    breach.summary ?? "\(server) \(outcomeDescription) when \(last.call.narration)."
  }

  private func labeled(_ value: String) -> String {
    breach.name.isEmpty ? value : "\(breach.name) \(value)"
  }

  /// What the server did wrong, for the default summary.
  private var outcomeDescription: String {
    switch breach.source {
    case .output where !breach.name.isEmpty: "returned the wrong value for `\(breach.name)`"
    case .state: "ended up with the wrong value for `\(breach.name)`"
    case .timer where RecordedTimer.Effect(rawValue: breach.actual) != nil:
      "\(breach.actual) its \(breach.name)"
    case .timer where breach.actual == "unchanged": "left its \(breach.name) unchanged"
    case .timer: "was left without a running \(breach.name)"
    case nil where last.outputDescription == nil: "ended up in the wrong state"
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
      facts.append(Fact("then", "\(transition.call.shortDescription) → \(outcome)"))
    }
    return facts
  }

  private var transitionFacts: [Fact] {
    let call = last.call
    let isMessage = call is any RaftRequest || call is VoteReplyCall || call is AppendReplyCall
    var facts = [
      Fact("\(server) before", last.before.shortDescription),
      Fact(isMessage ? "received" : "call", call.shortDescription),
    ]
    if breach.source == nil, last.outputDescription != nil {
      facts.append(Fact("\(server) after", last.after.shortDescription))
    }
    return facts
  }
}
