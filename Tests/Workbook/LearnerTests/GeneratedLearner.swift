import Curriculum
import Grading
import Simulator
import SwiftSource

@testable import CommandSupport
@testable import Feedback
@testable import MutationTesting

/// A learner's answer to one chapter: perhaps unfinished, of another design, or with a bug or two.
struct GeneratedLearner: CustomStringConvertible {
  struct Bug {
    let name: String
    /// Whether it's a bug in a required step, as opposed to an optional one.
    let isRequired: Bool
    /// The keys of the declarations that it changes.
    let keys: [String]
  }

  let name: String
  private(set) var state: LearnerState
  /// A folder in `Tests/Mutants`, or nil for the solution's design.
  private(set) var design: String?
  private(set) var bugs: [Bug] = []
  private(set) var habit: TodoHabit = .deletesThem
  private(set) var files: [String: String]

  var chapter: Chapter { state.chapter }

  var description: String {
    let unwritten: String = state.unwritten.map(\.number).joined(separator: " ")
    return "\(name) (chapter \(chapter.number), \(design ?? "the solution's design"), "
      + "unwritten [\(unwritten)], bugs \(bugs.map(\.name)), \(habit))"
  }

  /// Creates a correct answer with no optional work, in this chapter or any earlier one.
  ///
  /// - Parameter last: The step to stop at, which is written even if it's optional.
  init(requiredStepsOf chapter: Chapter, through last: Step? = nil) throws {
    name = "required"
    state = LearnerState(requiredStepsOf: chapter)
    if let last {
      state.unwritten = chapter.steps.filter { $0.id > last.id || $0.isOptional && $0 != last }
    }
    files = try state.solutionFiles()
  }

  /// Creates a random answer. Consecutive seeds go through the chapters in turn.
  ///
  /// - Parameter attempt: Changes only the bugs, for when they don't compile with the other code.
  init(seed: Int, attempt: Int = 0) throws {
    name = "seed-\(seed)"
    let chapter: Chapter = Curriculum.chapters[(seed - 1) % Curriculum.chapters.count]
    var rng: SeededGenerator = SeededGenerator(seed: UInt64(seed))
    let catalog: Catalog = try Catalog(chapter: chapter, context: .repository)
    let designs: [String] = catalog.mutants.filter(\.isVariant).compactMap(\.replacementFolder)
      .filter { $0.hasPrefix("Different/") }
    design = !designs.isEmpty && rng.oneIn(2) ? rng.pick(from: designs) : nil
    state = LearnerState(chapter, using: &rng)
    files = if let design { try state.files(ofDesign: design) } else { try state.solutionFiles() }
    let count: Int = rng.pick(0, 1, 1, 2)
    rng = SeededGenerator(seed: rng.next() &+ UInt64(attempt))
    for _ in 0..<count {
      if try rng.oneIn(4) || !addMutant(from: catalog, using: &rng) { try addTrap(using: &rng) }
    }
    // This gives each chapter every habit, and pairs the habits with every `Customization`.
    try adopt(TodoHabit.allCases[(seed / 10 + seed % 10 / 2) % TodoHabit.allCases.count])
  }

  mutating func adopt(_ habit: TodoHabit) throws {
    self.habit = habit
    files[chapter.statePath] = try habit.applied(to: files[chapter.statePath] ?? "", in: chapter)
  }

  /// Applies a mutant whose diff fits the code that's written, and returns whether there was one.
  private mutating func addMutant(from catalog: Catalog, using rng: inout SeededGenerator) throws
    -> Bool
  {
    let unwrittenKeys: [String] = try SolutionSet.current.reference(for: chapter).regions
      .filter { !state.isWritten($0.step) }.map(\.declaration.key)
    let candidates: [Mutant] = catalog.mutants.filter {
      $0.brokenRule != nil && $0.base == nil && $0.replacementFolder == design && $0.extraRuns == 0
        && (!$0.step.isOptional || state.isWritten($0.step.number))
    }
    let answer: PatchableAnswer = PatchableAnswer(files)
    for mutant in candidates.shuffled(using: &rng) {
      guard let patched = try? answer.applying(mutant.patches) else { continue }
      let keys: [String] = patched.changedKeys(from: answer)
      // Two changes to one function could undo each other.
      let taken: [String] = unwrittenKeys + bugs.flatMap(\.keys)
      let changed: [String] = keys.filter { !Self.isType($0, in: patched.files) }
      guard !changed.contains(where: taken.contains) else { continue }
      files = patched.files
      bugs.append(Bug(name: mutant.name, isRequired: !mutant.step.isOptional, keys: changed))
      return true
    }
    return false
  }

  private static func isType(_ key: String, in files: [String: String]) -> Bool {
    files.values.contains { SourceFile($0).declarations.contains { $0.isType && $0.key == key } }
  }

  /// Makes one of the written functions crash or hang whenever it's called.
  private mutating func addTrap(using rng: inout SeededGenerator) throws {
    let solution: ReferenceSolution = try SolutionSet.current.reference(for: chapter)
    let file: SourceFile = SourceFile(files[chapter.statePath] ?? "")
    let candidates: [(step: String, declaration: Declaration)] = solution.regions
      .filter { state.isWritten($0.step) }.flatMap { region in
        solution.implementations(of: region, in: [chapter.statePath: file])
          .map { (region.step, $0.declaration) }
      }
    guard !candidates.isEmpty else { return }
    let (step, declaration) = rng.pick(from: candidates)
    guard let function = declaration.function else { return }
    let isHang: Bool = rng.oneIn(3)
    let trap: String = isHang ? "while [0].count == 1 {}" : "_ = [0][[0].count]"
    files[chapter.statePath] = file.replacingBodies([
      (function, ["    " + trap] + file.statements(of: function))
    ])
    bugs.append(
      Bug(
        name: "\(declaration.name) \(isHang ? "hangs" : "crashes")",
        isRequired: chapter.requiredSteps.contains { $0.number == step }, keys: [declaration.key]))
  }
}
