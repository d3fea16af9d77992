package import Grading
internal import Platform

/// Shows a step's puzzles: one of them move by move, and a summary of each of the others.
package struct PuzzleScreen {
  /// What to include.
  private struct Extent {
    var hasLegend: Bool = true
    var hasOtherPuzzles: Bool = true
    var firstRemark: Int = 0
    var firstRow: Int = 0
    var hasTable: Bool = true
  }

  private static let indent: Int = 4
  /// The number of moves that are worth more than a hint that the learner has already read.
  private static let essentialRowCount: Int = 3

  private let result: StepResult
  private let report: PuzzleReport
  private let style: TextStyle
  /// The index of the puzzle whose moves are shown.
  private let shown: Int

  /// Returns nil unless the result is about puzzles.
  package init?(_ result: StepResult, style: TextStyle) {
    guard let report = result.puzzleReport else { return nil }
    self.result = result
    self.report = report
    self.style = style
    // A solved puzzle stays on the screen until the next one has a move.
    let current: Int = report.currentIndex ?? 0
    let lastSolved: Int? = report.puzzles.lastIndex(where: \.isSolved)
    shown = report.isCurrentStarted ? current : lastSolved ?? current
  }

  private var rows: [PuzzleReport.Row] { report.puzzles[shown].rows }

  package var lines: [String] { lines(Extent()) }

  /// The last few moves, and what to do next.
  var essentials: [String] {
    lines(
      Extent(
        hasLegend: false, hasOtherPuzzles: false, firstRemark: rows.count - 1,
        firstRow: max(0, rows.count - Self.essentialRowCount)))
  }

  /// Returns the longest version that fits, or else the shortest, which has only how the moves end.
  package func lines(fitting fits: ([String]) -> Bool) -> [String] {
    var extent = Extent()
    while !fits(lines(extent)) {
      if extent.hasLegend {
        extent.hasLegend = false
      } else if extent.hasOtherPuzzles {
        extent.hasOtherPuzzles = false
      } else if extent.firstRemark < rows.count - 1 {
        extent.firstRemark += 1
      } else if extent.firstRow < rows.count - 1 {
        extent.firstRow += 1
      } else if extent.hasTable, report.puzzles[shown].isSolved {
        // Once a puzzle is solved, its lesson matters more than its moves.
        extent.hasTable = false
      } else {
        break
      }
    }
    return lines(extent)
  }

  private func lines(_ extent: Extent) -> [String] {
    let puzzle: PuzzleReport.Puzzle = report.puzzles[shown]
    var lines: [String] = style.fitted(ResultFormatter.headline(for: result, style: style))
    if extent.hasOtherPuzzles {
      lines += report.puzzles.indices.filter { $0 != shown }.flatMap(summary)
    }
    guard extent.hasTable else {
      return lines + outcome(ofPuzzle: shown) + lesson(of: puzzle)
        + (result.isFailure ? directions : [])
    }
    lines += wrapped("Puzzle \(shown + 1): \(puzzle.flaw)")
    if !rows.isEmpty {
      lines += PuzzleTable(rows, style: style)
        .lines(firstRow: extent.firstRow, firstRemark: extent.firstRemark)
      if extent.hasLegend { lines += wrapped(PuzzleTable.legend).map(style.dim) }
    }
    if puzzle.isSolved {
      lines += marked("Solved. \(puzzle.progress)") + wrapped(puzzle.ownServers.description)
      lines += lesson(of: puzzle)
    } else {
      lines += wrapped(puzzle.progress)
    }
    return lines + directions
  }

  private func outcome(ofPuzzle index: Int) -> [String] {
    marked("Puzzle \(index + 1) is solved. \(report.puzzles[index].ownServers)")
  }

  private func lesson(of puzzle: PuzzleReport.Puzzle) -> [String] {
    wrapped("Why the rule exists: \(puzzle.lesson)")
  }

  /// Describes a puzzle whose moves aren't shown, unless it has none.
  private func summary(ofPuzzle index: Int) -> [String] {
    let puzzle: PuzzleReport.Puzzle = report.puzzles[index]
    if puzzle.isSolved {
      // Moves can be pasted in all at once, so that a puzzle is never the one that's shown.
      return outcome(ofPuzzle: index) + (report.currentIndex == nil ? lesson(of: puzzle) : [])
    }
    guard !puzzle.rows.isEmpty else { return [] }
    let check = Suggestion("check \(puzzle.ruleID)", "see it")
    return wrapped(style.text("Puzzle \(index + 1) is unsolved.", suggesting: check))
  }

  /// Where the next move goes.
  private var directions: [String] {
    guard let current = report.currentIndex else { return [] }
    let puzzle: PuzzleReport.Puzzle = report.puzzles[current]
    var lines: [String] = []
    if current != shown { lines += wrapped("Next is puzzle \(current + 1): \(puzzle.flaw)") }
    for fact in result.violation?.facts ?? [] { lines += wrapped(fact.value) }
    guard let position = result.position else { return lines }
    return lines + wrapped("Edit the moves in \(puzzle.call): \(style.location(position))")
  }

  private func wrapped(_ text: String) -> [String] {
    style.wrapped(text.escapingControlCharacters, indent: Self.indent, hanging: Self.indent + 2)
  }

  private func marked(_ text: String) -> [String] {
    var lines: [String] = wrapped("✓ \(text)")
    lines[0] = lines[0].replacing("✓", with: style.success("✓"))
    return lines
  }
}

extension PuzzleReport.OwnServers: CustomStringConvertible {
  package var description: String {
    switch self {
    case .safe(let sentence), .faulty(let sentence): sentence
    case .interrupted: "Your servers crashed, hung, or reached a `todo`."
    case .unfinished(let step): "Your servers can't play yet: step \(step) is unfinished."
    }
  }
}
