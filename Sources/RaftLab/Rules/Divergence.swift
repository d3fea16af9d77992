internal import Lab
internal import Raft
internal import Simulator

/// A turn that no right server takes, at the end of the path that leads to it.
struct Divergence: Sendable {
  let path: Path
  let turns: [JudgedTurn]
  let breach: Breach

  /// What happened, what the server had, what it got, and the wrong value beside the right one.
  var finding: Finding {
    var finding = Finding(
      breach.rule, happened, facts: way + [had] + wrong, reference: breach.right)
    finding.functions = last.functions
    return finding
  }

  private var last: JudgedTurn { turns[turns.count - 1] }
  private var name: ServerID { path.start.me }

  private var happened: String { breach.story ?? "\(last.call.happened(to: name)), and \(became)." }

  /// What became of the server, where a story has no words of its own for it.
  private var became: String {
    switch breach.place {
    case .said where breach.name.isEmpty: "\(name) said \(breach.was)"
    case .said: "\(name) said \(breach.name) \(breach.was)"
    case .timer where breach.was == "left alone": "\(name) left its \(breach.name) alone"
    case .timer: "\(name) \(breach.was) its \(breach.name)"
    case .has: "\(name)'s \(breach.name) \(breach.name == "votes" ? "are" : "is") \(breach.was)"
    case nil:
      last.has.firstChange(since: last.had).map { "\(name)'s \($0.name) is \($0.is.told)" }
        ?? (last.said == "nothing" ? "\(name) changed nothing" : "\(name) said \(last.said)")
    }
  }

  /// The calls that led here, where there were any before the one that went wrong.
  private var way: [Fact] {
    var facts = [Fact("cluster", path.start.told)]
    guard turns.count > 1 else { return facts }
    facts.append(Fact("\(name) began", turns[0].had.told))
    for (place, turn) in turns.dropLast().enumerated() {
      let changes = turn.has.toldChanges(since: turn.had)
      let outcome = changes.isEmpty ? turn.said : changes
      facts.append(Fact(place == 0 ? "first" : "then", "\(turn.call.told) → \(outcome)"))
    }
    return facts
  }

  private var had: Fact { Fact("\(name) had", last.had.told) }

  /// What it got, and the value that is wrong; all that came of it, where it is not one value.
  private var wrong: [Fact] {
    let got = Fact("it got", last.call.told)
    let value = breach.name.isEmpty ? breach.was : "\(breach.name) \(breach.was)"
    return switch breach.place {
    case .said: [got, Fact("it said", value)]
    case .has: [got, Fact("it has", value)]
    case .timer: [got, Fact(breach.name, breach.was)]
    case nil:
      [got] + (last.said == "nothing" ? [] : [Fact("it said", last.said)])
        + [Fact("it has", last.has.told)]
    }
  }
}
