internal import Commands
internal import Curriculum
internal import Foundation
internal import Lab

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
/// After the name stands the rule that is broken, or, for a right answer, the step.
struct Catalogue: Sendable {
  private(set) var mutants: [Mutant] = []
  /// What is wrong with the file, each with its line.
  private(set) var errors: [CatalogueError] = []

  init(of chapter: Chapter, in surroundings: Surroundings) throws {
    let path = "Tests/Mutants/\(chapter.folder).md"
    self.init(try surroundings.read(path), file: path)
  }

  init(_ text: String, file: String) {
    var lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)[...]
    var readsVariants: Bool?
    // Whether the lines that follow belong to the last of `mutants`.
    var isInEntry = false
    while let line = lines.popFirst() {
      let place = Place(file: file, line: lines.startIndex)
      if line.hasPrefix("```") {
        let fenced = lines.prefix { !$0.hasPrefix("```") }
        lines = lines.dropFirst(fenced.count)
        if lines.popFirst() == nil {
          complain("this fence is not closed", at: place)
        } else if isInEntry {
          readDiff(Array(fenced), info: line.dropFirst(3).trimmed, at: place)
        }
      } else if line.hasPrefix("### ") {
        isInEntry = begin(line.dropFirst(4).trimmed, isVariant: readsVariants, at: place)
      } else if line.hasPrefix("## ") {
        isInEntry = false
        switch line.dropFirst(3).trimmed {
        case "Mutants": readsVariants = false
        case "Variants": readsVariants = true
        case let other:
          complain("there is no section '\(other)': only Mutants and Variants", at: place)
        }
      } else if line.hasPrefix("- "), isInEntry {
        readFact(line.dropFirst(2), at: place)
      }
    }
    for mutant in mutants {
      let (name, place) = (mutant.name, mutant.place)
      switch (mutant.edits.isEmpty, mutant.whole) {
      case (true, nil): complain("\(name): it changes nothing: no ```diff follows", at: place)
      case (false, let folder?):
        complain("\(name): it is whole in \(folder), and has a ```diff as well", at: place)
      default: break
      }
    }
    errors.sort { $0.place.line < $1.place.line }
  }

  private mutating func complain(_ problem: String, at place: Place) {
    errors.append(CatalogueError(place: place, problem: problem))
  }

  /// Begins an entry: "name: 3.1.rule", or "name: 3.1 rule" if the rule is not one of the step's.
  /// A variant is only "name: 3.1".
  ///
  /// - Parameter isVariant: what the section says; nil before the first one.
  /// - Returns: whether the heading is one of an entry.
  private mutating func begin(_ heading: String, isVariant: Bool?, at place: Place) -> Bool {
    func refuse(_ problem: String) -> Bool {
      complain(problem, at: place)
      return false
    }
    guard let isVariant else {
      return refuse("'\(heading)' stands before ## Mutants and ## Variants")
    }
    let parts = heading.split(separator: ":", maxSplits: 1).map(\.trimmed)
    let words = parts.count == 2 ? parts[1].split(separator: " ").map(String.init) : []
    let number = words.first?.split(separator: ".").prefix(2).joined(separator: ".") ?? ""
    guard (1...2).contains(words.count), (words == [number]) == isVariant else {
      return refuse(isVariant ? "a variant is '### NAME: STEP'" : "a mutant is '### NAME: RULE'")
    }
    guard let step = Curriculum.step(number)?.step else {
      return refuse("there is no step \(number)")
    }
    if mutants.contains(where: { $0.name == parts[0] }) {
      complain("there are two entries called '\(parts[0])'", at: place)
    }
    mutants.append(
      Mutant(name: parts[0], place: place, step: step, breaks: isVariant ? nil : words.last))
    return true
  }

  private mutating func readFact(_ fact: Substring, at place: Place) {
    let parts = fact.split(separator: ":", maxSplits: 1).map(\.trimmed)
    guard parts.count == 2 else { return }
    switch parts[0] {
    case "whole": mutants[mutants.count - 1].whole = parts[1]
    case "runs":
      guard let runs = Int(parts[1]), runs > 0 else {
        return complain("'\(parts[1])' is no number of runs", at: place)
      }
      mutants[mutants.count - 1].runs = runs
    default: break
    }
  }

  /// - Parameter info: what stands behind the opening fence, which is at `place`.
  private mutating func readDiff(_ lines: [String], info: String, at place: Place) {
    let words = info.split(separator: " ", maxSplits: 1).map(\.trimmed)
    guard words.first == "diff" else { return complain("a change is a ```diff", at: place) }
    do throws(CatalogueError) {
      let first = Place(file: place.file, line: place.line + 1)
      let edit = try Edit(lines, in: words.dropFirst().first, at: first)
      mutants[mutants.count - 1].edits.append(edit)
    } catch {
      errors.append(error)
    }
  }
}
