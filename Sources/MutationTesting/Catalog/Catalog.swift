internal import CLI
internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform

/// A chapter's known mistakes and right answers, read from Markdown:
///
///     ## Mutants
///
///     ### keeps-its-old-vote: 3.1.frees-vote
///     Why people make this mistake.
///     ```diff observe
///     - votedFor = nil
///     ```
///
/// A mutant's name is followed by the rule that it breaks, and any other entry's by its step.
/// Solutions/TESTING.md describes the whole format.
struct Catalog: Sendable {
  private(set) var mutants: [Mutant] = []
  /// What is wrong with the file, each with its line.
  private(set) var errors: [CatalogError] = []

  private enum Section: String {
    case mutants = "Mutants"
    case variants = "Variants"
    case experiments = "Experiments"
  }

  static func path(of chapter: Chapter) -> String { "Tests/Mutants/\(chapter.folder).md" }

  init(of chapter: Chapter, in surroundings: CommandContext) throws {
    let path = Self.path(of: chapter)
    self.init(try surroundings.read(path), file: path)
  }

  init(_ text: String, file: String) {
    var lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)[...]
    var section: Section?
    // Whether the lines that follow belong to the last of `mutants`.
    var isInEntry = false
    while let line = lines.popFirst() {
      let place = SourcePosition(file: file, line: lines.startIndex)
      if line.hasPrefix("```") {
        let fenced = lines.prefix { !$0.hasPrefix("```") }
        lines = lines.dropFirst(fenced.count)
        if lines.popFirst() == nil {
          addError("this fence is not closed", at: place)
        } else if isInEntry {
          readDiff(Array(fenced), info: line.dropFirst(3).trimmed, at: place)
        }
      } else if line.hasPrefix("### ") {
        isInEntry = beginEntry(line.dropFirst(4).trimmed, in: section, at: place)
      } else if line.hasPrefix("## ") {
        isInEntry = false
        let title = line.dropFirst(3).trimmed
        section = Section(rawValue: title) ?? section
        if section?.rawValue != title {
          addError(
            "there is no section '\(title)': only Mutants, Variants and Experiments", at: place)
        }
      } else if line.hasPrefix("- "), isInEntry {
        readAttribute(line.dropFirst(2), at: place)
      }
    }
    for mutant in mutants {
      let (name, place) = (mutant.name, mutant.position)
      switch (mutant.patches.isEmpty, mutant.replacementFolder) {
      case (true, nil): addError("\(name): it changes nothing: no ```diff follows", at: place)
      case (false, let folder?):
        addError("\(name): it is whole in \(folder), and has a ```diff as well", at: place)
      default: break
      }
      if mutant.kind == .experiment, mutant.experiments.isEmpty {
        addError("\(name): an experiment needs a 'run' line", at: place)
      }
      for experiment in mutant.experiments
      where experiment.phrases.isEmpty && experiment.transcripts.isEmpty {
        addError("a 'run' line needs a 'says' or 'shows' line after it", at: experiment.position)
      }
    }
    errors.sort { $0.position.line < $1.position.line }
  }

  private mutating func addError(_ problem: String, at place: SourcePosition) {
    errors.append(CatalogError(position: place, problem: problem))
  }

  /// Begins an entry: "name: 3.1.rule", or "name: 3.1 rule" if the rule is not one of the step's.
  /// A variant is only "name: 3.1".
  ///
  /// - Returns: whether the heading is one of an entry.
  private mutating func beginEntry(
    _ heading: String, in section: Section?, at place: SourcePosition
  ) -> Bool {
    func refuse(_ problem: String) -> Bool {
      addError(problem, at: place)
      return false
    }
    guard let section else {
      return refuse("'\(heading)' stands before ## Mutants and ## Variants")
    }
    let parts = heading.split(separator: ":", maxSplits: 1).map(\.trimmed)
    let words = parts.count == 2 ? parts[1].split(separator: " ").map(String.init) : []
    let number = words.first?.split(separator: ".").prefix(2).joined(separator: ".") ?? ""
    let isVariant = section != .mutants
    guard (1...2).contains(words.count), (words == [number]) == isVariant else {
      return refuse(isVariant ? "a variant is '### NAME: STEP'" : "a mutant is '### NAME: RULE'")
    }
    guard let step = Curriculum.step(number)?.step else {
      return refuse("there is no step \(number)")
    }
    if mutants.contains(where: { $0.name == parts[0] }) {
      addError("there are two entries called '\(parts[0])'", at: place)
    }
    let kind: Mutant.Kind =
      switch section {
      case .mutants: .mutant(rule: words[words.count - 1])
      case .variants: .variant
      case .experiments: .experiment
      }
    mutants.append(Mutant(name: parts[0], position: place, step: step, kind: kind))
    return true
  }

  private mutating func readAttribute(_ fact: Substring, at place: SourcePosition) {
    let parts = fact.split(separator: ":", maxSplits: 1).map(\.trimmed)
    guard parts.count == 2 else { return }
    switch parts[0] {
    case "whole": mutants[mutants.count - 1].replacementFolder = parts[1]
    case "runs":
      guard let runs = Int(parts[1]), runs > 0 else {
        return addError("'\(parts[1])' is no number of runs", at: place)
      }
      mutants[mutants.count - 1].extraRuns = runs
    case "run":
      mutants[mutants.count - 1].experiments.append(Experiment(command: parts[1], position: place))
    case "exit", "input", "says", "shows": readExpectation(parts[0], parts[1], at: place)
    case let key where !key.contains(" "):
      // A misspelled expectation would never be checked.
      addError("unknown key '\(key)'", at: place)
    default: break
    }
  }

  /// Reads a line that belongs to the `run` line above it.
  private mutating func readExpectation(_ key: String, _ value: String, at place: SourcePosition) {
    guard var experiment = mutants[mutants.count - 1].experiments.popLast() else {
      return addError("'\(key)' needs a 'run' line before it", at: place)
    }
    defer { mutants[mutants.count - 1].experiments.append(experiment) }
    switch key {
    case "exit":
      guard let code = Int32(value) else {
        return addError("'\(value)' isn't an exit code", at: place)
      }
      experiment.exitCode = code
    case "input": experiment.input.append(value)
    case "says": experiment.phrases.append(value)
    default:
      let parts = value.split(separator: ":", maxSplits: 1).map(\.trimmed)
      guard parts.count == 2 else { return addError("expected '- shows: PATH: LINE'", at: place) }
      experiment.transcripts.append(.init(path: parts[0], firstLine: parts[1]))
    }
  }

  /// - Parameter info: what stands behind the opening fence, which is at `place`.
  private mutating func readDiff(_ lines: [String], info: String, at place: SourcePosition) {
    let words = info.split(separator: " ", maxSplits: 1).map(\.trimmed)
    guard words.first == "diff" else { return addError("a change is a ```diff", at: place) }
    do throws(CatalogError) {
      let first = SourcePosition(file: place.file, line: place.line + 1)
      let edit = try Patch(lines, in: words.dropFirst().first, at: first)
      mutants[mutants.count - 1].patches.append(edit)
    } catch {
      errors.append(error)
    }
  }
}
