internal import Curriculum
internal import Foundation
internal import Lab

extension Subcommand {
  static let reset = Subcommand(
    name: "reset", summary: "Starts a chapter or a step afresh; your file is kept in a backup.",
    usage: ["N [--empty]", "N.k"],
    arguments: [
      .init("N", "a chapter: the whole skeleton comes back"),
      .init("N.k", "a step: only its bodies become todo again"),
    ],
    options: [
      .init("--empty", "only what others call: the variables are yours to design"),
      .init("--yes", "accepted for scripts; nothing is ever asked"),
    ],
    examples: [
      .init("reset 1", "chapter 1 from the start"), .init("reset 1.3", "step 1.3 again"),
      .init("reset 3 --empty", "chapter 3 in your own design"),
    ],
    exits: .plain,
    notes: ["Backups are in .workbook/backups, one for each reset. Nothing there is overwritten."]
  ) { arguments, surroundings in
    let target = try arguments.target()
    let reset = Reset(chapter: target.chapter, surroundings: surroundings)
    guard arguments.has("--empty") else {
      surroundings.screen.say(try target.step.map(reset.cutBack) ?? reset.start())
      return 0
    }
    let chapter = try arguments.chapter()
    guard OwnDesign.chapters.contains(chapter.number) else {
      let reason =
        chapter.continued == nil
        ? "has steps that share no state" : "goes on with the state of chapter 4"
      throw UsageError("--empty is for chapters 3, 4 and 7. Chapter \(chapter.number) \(reason).")
    }
    surroundings.screen.say(try reset.empty())
    return 0
  }
}

/// Puts a skeleton, or a part of one, in the learner's place.
struct Reset {
  let chapter: Chapter
  let surroundings: Surroundings

  private var style: Style { surroundings.screen.style }

  /// Puts the whole skeleton there, and what the chapter takes over as it was before `carry`.
  ///
  /// - Returns: what to tell.
  func start() throws -> [String] {
    let files = try surroundings.firstFiles(of: chapter).map { path, text in
      (path, text, path == chapter.statePath ? "the skeleton" : "the solved one")
    }
    return try put(files, then: "again")
  }

  /// Puts there what others call, and nothing else, also of what the chapter takes over.
  ///
  /// - Returns: what to tell.
  func empty() throws -> [String] {
    let continued = chapter.inherited.compactMap { $0.chapter.flatMap(Curriculum.chapter) }
    let design = OwnDesign(of: chapter, try ([chapter] + continued).map(surroundings.solution))
    return try put(
      zip(chapter.paths, chapter.solutionPaths).map { path, solution in
        let reference = try surroundings.read(solution).components(separatedBy: "\n")
        return (path, design.cut(reference), "ready for your own design")
      }, then: "now")
  }

  private func put(
    _ files: [(path: String, text: String, what: String)], then word: String
  ) throws -> [String] {
    var lines: [String] = []
    var isChanged = false
    for file in files {
      guard (try? surroundings.read(file.path)) != file.text else {
        if file.path == chapter.statePath {
          lines += style.wrapped("\(file.path) is \(file.what) already.", indent: 0)
        }
        continue
      }
      let kept = try surroundings.replace(file.path, of: chapter, with: file.text)
      isChanged = true
      lines += style.wrapped("\(file.path) is \(file.what) \(word).", indent: 0) + kept
    }
    guard isChanged else {
      return told("\(chapter.statePath) is \(files[0].what) already. Nothing was changed.")
    }
    return lines + next(isKept: lines.count > 1)
  }

  /// Puts `todo` back in the bodies of one step.
  func cutBack(_ step: Step) throws -> [String] {
    let solution = try surroundings.solution(of: chapter)
    let text = try surroundings.read(chapter.statePath)
    var source = SourceFile(text)
    let names = solution.regions.filter { $0.step == step.number }.compactMap(\.function)
    for name in names where source.body(of: name) == nil {
      throw Trouble(
        "\(chapter.statePath) has no function \(name) that could be cut back. "
          + "`\(Subcommand.line("reset \(chapter.number)"))` puts the whole skeleton in place, and "
          + "keeps your file in a backup.")
    }
    for region in solution.regions where region.step == step.number {
      guard let name = region.function else { continue }
      source.replaceBody(of: name, with: [region.todo])
    }
    guard source.text != text else {
      return told("\(step.heading) is not written yet. Nothing was changed.")
    }
    let kept = try surroundings.replace(chapter.statePath, of: chapter, with: source.text)
    return told("\(step.heading) is todo again in \(chapter.statePath).", kept: kept)
  }

  private func told(_ sentence: String, kept: [String] = []) -> [String] {
    style.wrapped(sentence, indent: 0) + kept + next(isKept: !kept.isEmpty)
  }

  private func next(isKept: Bool) -> [String] {
    style.advice(
      isKept ? "Otherwise, go on:" : "Next:",
      then: [("check \(chapter.number)", "when something is written")])
  }
}
