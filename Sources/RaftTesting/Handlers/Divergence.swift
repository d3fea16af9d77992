internal import Grading
internal import Raft
internal import Simulator

/// A turn that no right server takes, at the end of the path that leads to it.
struct Divergence: Sendable {
  let path: EventPath
  let transitions: [AnyTransition]
  let breach: RuleBreach

  /// What happened, what the server had, what it got, and the wrong value beside the right one.
  var violation: RuleViolation {
    var finding = RuleViolation(
      breach.rule, summary, facts: historyFacts + [had] + wrong, reference: breach.expected)
    finding.functions = last.functions
    return finding
  }

  private var last: AnyTransition { transitions[transitions.count - 1] }
  private var name: ServerID { path.start.serverID }

  private var summary: String {
    breach.summary ?? "\(last.call.narration(for: name)), and \(outcomeDescription)."
  }

  /// What became of the server, where a story has no words of its own for it.
  private var outcomeDescription: String {
    switch breach.source {
    case .output where breach.name.isEmpty: "\(name) said \(breach.actual)"
    case .output: "\(name) said \(breach.name) \(breach.actual)"
    case .timer where breach.actual == "left alone": "\(name) left its \(breach.name) alone"
    case .timer: "\(name) \(breach.actual) its \(breach.name)"
    case .state:
      "\(name)'s \(breach.name) \(breach.name == "votes" ? "are" : "is") \(breach.actual)"
    case nil:
      last.after.firstChange(since: last.before).map {
        "\(name)'s \($0.name) is \($0.is.shortDescription)"
      }
        ?? (last.outputDescription == "nothing"
          ? "\(name) changed nothing" : "\(name) said \(last.outputDescription)")
    }
  }

  /// The calls that led here, where there were any before the one that went wrong.
  private var historyFacts: [Fact] {
    var facts = [Fact("cluster", path.start.shortDescription)]
    guard transitions.count > 1 else { return facts }
    facts.append(Fact("\(name) began", transitions[0].before.shortDescription))
    for (place, turn) in transitions.dropLast().enumerated() {
      let changes = turn.after.describeChanges(since: turn.before)
      let outcome = changes.isEmpty ? turn.outputDescription : changes
      facts.append(
        Fact(place == 0 ? "first" : "then", "\(turn.call.shortDescription) → \(outcome)"))
    }
    return facts
  }

  private var had: Fact { Fact("\(name) had", last.before.shortDescription) }

  /// What it got, and the value that is wrong; all that came of it, where it is not one value.
  private var wrong: [Fact] {
    let got = Fact("it got", last.call.shortDescription)
    let value = breach.name.isEmpty ? breach.actual : "\(breach.name) \(breach.actual)"
    return switch breach.source {
    case .output: [got, Fact("it said", value)]
    case .state: [got, Fact("it has", value)]
    case .timer: [got, Fact(breach.name, breach.actual)]
    case nil:
      [got] + (last.outputDescription == "nothing" ? [] : [Fact("it said", last.outputDescription)])
        + [Fact("it has", last.after.shortDescription)]
    }
  }
}
