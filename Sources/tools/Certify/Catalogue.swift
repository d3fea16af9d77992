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
  let mutants: [Mutant]
  /// What is wrong with the file, each with its line.
  let errors: [CatalogueError]

  init(_ text: String, file: String) {
    var reader = CatalogueReader(file: file)
    for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
      reader.read(String(line))
    }
    reader.finish()
    mutants = reader.mutants
    errors = reader.errors.sorted { $0.place.line < $1.place.line }
  }

  init(of chapter: Chapter, in surroundings: Surroundings) throws {
    let path = "Tests/Mutants/\(chapter.folder).md"
    self.init(try surroundings.read(path), file: path)
  }
}

/// Reads a catalogue line by line.
private struct CatalogueReader {
  private struct Fence {
    let info: String
    let line: Int
    var lines: [String] = []
  }

  let file: String
  private(set) var mutants: [Mutant] = []
  private(set) var errors: [CatalogueError] = []
  private var number = 0
  private var readsVariants: Bool?
  /// Whether the lines that follow belong to the last of `mutants`.
  private var isInEntry = false
  private var fence: Fence?

  init(file: String) { self.file = file }

  private mutating func complain(_ problem: String, line: Int? = nil) {
    errors.append(
      CatalogueError(place: Place(file: file, line: line ?? number), problem: problem))
  }

  mutating func read(_ line: String) {
    number += 1
    if fence != nil {
      if line.hasPrefix("```") { closeFence() } else { fence?.lines.append(line) }
    } else if line.hasPrefix("```") {
      fence = Fence(info: line.dropFirst(3).trimmed, line: number)
    } else if line.hasPrefix("### ") {
      begin(line.dropFirst(4).trimmed)
    } else if line.hasPrefix("## ") {
      isInEntry = false
      switch line.dropFirst(3).trimmed {
      case "Mutants": readsVariants = false
      case "Variants": readsVariants = true
      case let other: complain("there is no section '\(other)': only Mutants and Variants")
      }
    } else if line.hasPrefix("- "), isInEntry {
      readFact(String(line.dropFirst(2)))
    }
  }

  mutating func finish() {
    if let fence { complain("this fence is not closed", line: fence.line) }
    for mutant in mutants {
      func complain(_ problem: String) {
        errors.append(CatalogueError(place: mutant.place, problem: "\(mutant.name): \(problem)"))
      }
      switch (mutant.edits.isEmpty, mutant.whole) {
      case (true, nil): complain("it changes nothing: no ```diff follows")
      case (false, let folder?): complain("it is whole in \(folder), and has a ```diff as well")
      default: break
      }
    }
  }

  /// Begins an entry: "name: 3.1.rule", or "name: 3.1 rule" if the rule is not one of the step's.
  /// A variant is only "name: 3.1".
  private mutating func begin(_ heading: String) {
    isInEntry = false
    guard let readsVariants else {
      return complain("'\(heading)' stands before ## Mutants and ## Variants")
    }
    let parts = heading.split(separator: ":", maxSplits: 1).map(\.trimmed)
    let words = parts.count == 2 ? parts[1].split(separator: " ").map(String.init) : []
    let number = words.first?.split(separator: ".").prefix(2).joined(separator: ".") ?? ""
    let isVariant = words == [number]
    guard (1...2).contains(words.count), isVariant == readsVariants else {
      return complain(
        readsVariants ? "a variant is '### NAME: STEP'" : "a mutant is '### NAME: RULE'")
    }
    guard let step = Curriculum.step(number)?.step else {
      return complain("there is no step \(number)")
    }
    if mutants.contains(where: { $0.name == parts[0] }) {
      complain("there are two entries called '\(parts[0])'")
    }
    isInEntry = true
    mutants.append(
      Mutant(
        name: parts[0], place: Place(file: file, line: self.number), step: step,
        breaks: isVariant ? nil : words.last))
  }

  private mutating func readFact(_ fact: String) {
    let parts = fact.split(separator: ":", maxSplits: 1).map(\.trimmed)
    guard parts.count == 2 else { return }
    switch parts[0] {
    case "whole": mutants[mutants.count - 1].whole = parts[1]
    case "runs":
      guard let runs = Int(parts[1]), runs > 0 else {
        return complain("'\(parts[1])' is no number of runs")
      }
      mutants[mutants.count - 1].runs = runs
    default: break
    }
  }

  private mutating func closeFence() {
    guard let fence else { return }
    self.fence = nil
    guard isInEntry else { return }
    let info = fence.info.split(separator: " ", maxSplits: 1).map(\.trimmed)
    guard info.first == "diff" else {
      return complain("a change is a ```diff", line: fence.line)
    }
    do throws(CatalogueError) {
      mutants[mutants.count - 1].edits.append(
        try Edit(
          fence.lines, in: info.count == 2 ? info[1] : nil,
          at: Place(file: file, line: fence.line + 1)))
    } catch {
      errors.append(error)
    }
  }
}
