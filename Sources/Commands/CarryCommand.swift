internal import Curriculum
internal import Lab

extension Subcommand {
  static let carry = Subcommand(
    name: "carry", summary: "Takes your own code of an earlier chapter along into a later one.",
    usage: ["4"],
    arguments: [.init("4", "your functions of chapter 3, in place of the solved ones")],
    examples: [.init("carry 4", "so that what runs at the end is your own code")],
    exits: [
      .init("0", "done; what had to stay behind is named"),
      .init("1", "nothing could be carried, or something stood in the way"), .notUnderstood,
    ],
    notes: [
      "It copies and does not grade: carry what `check 3` is content with. Functions of your own "
        + "that these call come along; what cannot is named. It may be typed again at any time: it "
        + "makes the whole file anew.",
      "Backups are in .workbook/backups. `reset 4` puts the solved functions back.",
    ]
  ) { arguments, surroundings in
    let chapter = try arguments.chapter()
    guard !chapter.inherited.isEmpty else {
      let others = Curriculum.chapters.filter { $0.continued != nil }.map { "\($0.number)" }
      throw UsageError(
        "Chapter \(chapter.number) takes nothing over from an earlier one. 'carry' is for "
          + "chapters \(others.listed).")
    }
    var troubles: [Trouble] = []
    let carried = chapter.inherited.filter { $0.chapter != nil }
    for inheritance in carried {
      guard let earlier = inheritance.chapter.flatMap(Curriculum.chapter) else { return 1 }
      let carry = Carry(
        chapter: chapter, inheritance: inheritance, earlier: earlier, surroundings: surroundings)
      do { surroundings.screen.say(try carry.lines()) } catch let trouble as Trouble {
        troubles.append(trouble)
      }
    }
    if troubles.count == carried.count, let trouble = troubles.last { throw trouble }
    for trouble in troubles { surroundings.screen.complain(trouble.description) }
    return 0
  }
}

/// Carries functions from one chapter's file into another's.
struct Carry {
  let chapter: Chapter
  let inheritance: Inheritance
  let earlier: Chapter
  let surroundings: Surroundings

  private var style: Style { surroundings.screen.style }
  private var path: String { chapter.path(of: inheritance) }
  private var solvedPath: String { chapter.solutionPath(of: inheritance) }

  /// Carries what can be carried.
  ///
  /// - Returns: what to tell.
  /// - Throws: `Trouble` where nothing can, and nothing was changed.
  func lines() throws -> [String] {
    let learner = try readable(earlier)
    let state = try readable(chapter)
    let solved = try surroundings.read(solvedPath)
    let old = try? surroundings.read(path)
    let isThere = old.map { !$0.allSatisfy(\.isWhitespace) } ?? false
    let carrying = Carrying(
      from: learner, of: earlier,
      skeleton: try surroundings.solution(of: earlier).skeleton,
      into: solved, state: state, reference: try surroundings.read(chapter.solutionPath))
    guard !carrying.carried.isEmpty || !isThere else { throw Trouble(nothing(carrying)) }
    guard carrying.text != old else {
      return style.wrapped("\(path) has them already. Nothing was changed.", indent: 0)
        + told(carrying) + next(carrying)
    }
    let kept = try surroundings.replace(path, of: chapter, with: carrying.text)
    return told(carrying) + kept + next(carrying)
  }

  private func readable(_ chapter: Chapter) throws -> String {
    let path = chapter.statePath
    let command = Subcommand.line("check \(chapter.number)")
    guard surroundings.has(path) else {
      throw Trouble(ChapterProblem.missing(path).sentence(for: chapter) + " Nothing was changed.")
    }
    let text = try surroundings.read(path)
    guard Carrying.isReadable(text) else {
      throw Trouble(
        "\(path) cannot be read: its braces do not match, so the ends of its functions cannot be "
          + "found. Nothing was changed. `\(command)` shows what the compiler says.")
    }
    return text
  }

  // MARK: - What to tell

  private func told(_ carrying: Carrying) -> [String] {
    let steps = carrying.carried.unique.listed
    let state = steps.isEmpty ? "is the solved one again" : "holds your own \(steps) now"
    var lines = style.wrapped("\(path) \(state).", indent: 0)
    if !carrying.helpers.isEmpty {
      lines += style.wrapped(
        "With them came \(carrying.helpers.listed), which they use.", indent: 0)
    }
    if !carrying.left.isEmpty { lines += ["Solved there, and not yours:"] + reasons(carrying) }
    return lines
  }

  private func nothing(_ carrying: Carrying) -> String {
    (["There is nothing that could be carried into \(path), and nothing was changed."]
      + reasons(carrying)).joined(separator: "\n")
  }

  private func reasons(_ carrying: Carrying) -> [String] {
    carrying.left.flatMap { function, reason in
      style.wrapped("\(function): \(sentence(reason))", indent: 2, hanging: 4)
    }
  }

  private func sentence(_ reason: Carrying.Reason) -> String {
    let from = earlier.statePath
    let number = chapter.number
    switch reason {
    case .missing: return "\(from) has no such function with the chapter's parameters."
    case .unwritten: return "it is not written yet in \(from)."
    case .passesBy(let name):
      return "yours does not call `\(name)`, in which chapter \(number) has more to say. Call it, "
        + "as the skeleton of chapter \(earlier.number) tells, and carry again."
    case .needs(let name, let line, let text):
      return "it needs `\(name)`, which \(chapter.statePath) does not have. Copy it there, and "
        + "carry again: `\(text)` (\(from):\(line))."
    case .taken(let name, let line):
      return
        "it needs your `\(name)` (\(from):\(line)), and chapter \(number) has one of that name "
        + "for something else. Give yours another name, and carry again."
    }
  }

  private func next(_ carrying: Carrying) -> [String] {
    let check = ("check \(chapter.number)", "grades chapter \(chapter.number) with them")
    let again = ("carry \(chapter.number)", "again, when there is more to carry")
    return style.advice("Next:", then: carrying.left.isEmpty ? [check] : [check, again])
  }
}

extension [String] {
  /// "3.1, 3.2 and 3.3".
  fileprivate var listed: String {
    guard let last, count > 1 else { return first ?? "" }
    return dropLast().joined(separator: ", ") + " and \(last)"
  }
}
