import Curriculum
import Feedback
import Foundation
import Grading
import GradingSupport
import Platform
import SimulatedTesting

/// The part of the closing report that's about the steps.
struct StepReport {
  /// SwiftPM usually hides the terminal from the tests, so the default size has to do.
  static let style: TextStyle = {
    var style = TextStyle(width: Terminal.standardError.width ?? 80, usesColor: false)
    style.testCommand = TestSelection.current.chapter == nil ? .plain : .withChapter
    style.program = WorkbookCommand.Program(
      forCloneAt: StepLauncher.root, environment: ProcessInfo.processInfo.environment)
    style.code = CodeSelection(Gradebook.target)
    return style
  }()
  /// After a failure, Swift 6.4 adds a heading, and a line each for the steps and the experiments.
  private static let height: Int = (Terminal.standardError.height ?? 24) - 3

  var scoreboards: [Int: ChapterScoreboard] = [:]
  /// Where those chapters leave the learner, or nil if none has been graded.
  var position: LearnerPosition?
  /// The errors that kept steps from getting any verdict.
  var errors: [String] = []

  private var style: TextStyle { Self.style }

  /// Makes this the report that the run ends with.
  func publish(for selected: SelectedSteps) {
    let all: [ChapterScoreboard] = scoreboards.sorted { $0.key < $1.key }.map(\.value)
    let showsBug: Bool = all.contains { !$0.failures.isEmpty }
    var notes: [String] = errors.unique
    if !showsBug, let omissions = selected.omissions { notes.append(omissions) }
    let lines: [String] =
      Gradebook.target == .solution
      ? solutionLines(of: all) : learnerLines(of: all, selected: selected)
    let ending: [String] = notes.flatMap { [""] + style.wrapped($0, indent: 0) }
    ClosingReport.setStepReport([""] + lines + ending, showsBug: showsBug)
  }

  private func solutionLines(of all: [ChapterScoreboard]) -> [String] {
    let lines: [String] = all.flatMap { all.count > 1 && $0.isDone ? [$0.summary] : $0.lines }
    let command = Suggestion(
      "check \(all.first?.chapter.number ?? 1)", "test your own code", running: .own)
    let doctor = Suggestion("doctor", "see whether the solution has been edited", running: .own)
    let commands: [Suggestion] = all.allSatisfy(\.isDone) ? [command] : [doctor, command]
    return lines + [""] + style.advice("That was the solution.", commands: commands)
  }

  private func learnerLines(of all: [ChapterScoreboard], selected: SelectedSteps) -> [String] {
    guard let position, var first = all.first else { return [] }
    guard all.count > 1 else {
      first.following = position.following
      return first.report(height: Self.height)
    }
    if position.active == nil, !selected.includesWholeWorkbook || !errors.isEmpty {
      return all.flatMap(\.overview) + ["", "Every step that was graded is done."]
    }
    return all.lines(at: position, style: style, height: Self.height)
  }

  /// Returns the report of a run whose filters select no step, with the command that was meant.
  static func withoutSteps(for selection: TestSelection) -> [String] {
    let sentence: String = "No step was graded."
    let words: [String] = selection.filters + [selection.chapter ?? ""]
    guard let command = words.lazy.compactMap(suggestion).first else {
      let prefix: String = Gradebook.target == .solution ? "SOLUTION=1 " : ""
      return ["", "\(sentence) To grade every chapter, run `\(prefix)swift test`."]
    }
    return [""] + style.advice(sentence, commands: [command])
  }

  /// Returns the command for the step or chapter that a word mentions, such as `Chapter03`.
  private static func suggestion(for word: String) -> Suggestion? {
    if let match = word.firstMatch(of: /(\d+)\\?\.(\d+)/),
      let (_, step) = Curriculum.step("\(match.1).\(match.2)")
    {
      return Suggestion("check \(step.number)", "grade step \(step.number)")
    }
    // Any other number may be part of a test's name, such as `Figure8`.
    let numbering: Regex<(Substring, Substring)> = /(?i)(?:^|ch|chapter|experiments?)\W*(\d+)/
    let number: Int? = word.firstMatch(of: numbering).flatMap { Int($0.1) }
    let chapter: Chapter? =
      Curriculum.chapters.first { word.lowercased().contains($0.title.lowercased()) }
      ?? number.flatMap(Curriculum.chapter)
    return chapter.map { Suggestion("check \($0.number)", "grade chapter \($0.number)") }
  }
}
