internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// A learner's code with some of the solution's functions in it, and additions to some of theirs.
struct CatchUpDraft {
  typealias Region = ReferenceSolution.Region
  typealias Addition = ReferenceSolution.Addition

  /// What happens to one of the learner's functions.
  enum Edit: Equatable {
    /// It stays, with the code for some later steps added, or with nothing added.
    case keep(adding: [Addition])
    /// The solution's version takes its place, for the sake of a step.
    case replace(for: Step)
  }

  let original: Submission
  let solution: ReferenceSolution
  /// The steps whose "come back" parts the solution's functions include.
  let includedSteps: [Step]
  /// The steps' functions that the learner has. A design of their own needn't have them all.
  let regions: [Region]
  /// The error in each function that's replaced because it doesn't compile, by its key.
  var compileErrors: [String: SubmissionError] = [:]
  private var edits: [String: Edit] = [:]
  private let files: [String: SourceFile]

  init(original: Submission, solution: ReferenceSolution, includedSteps: [Step]) {
    let files: [String: SourceFile] = original.sourceFiles
    self.original = original
    self.solution = solution
    self.includedSteps = includedSteps
    self.files = files
    regions = solution.regions.filter { !solution.implementations(of: $0, in: files).isEmpty }
  }

  subscript(region: Region) -> Edit {
    get { edits[region.declaration.key] ?? .keep(adding: []) }
    set { edits[region.declaration.key] = newValue }
  }

  func isKept(_ region: Region) -> Bool {
    if case .keep = self[region] { true } else { false }
  }

  func isUnwritten(_ region: Region) -> Bool {
    functions(of: region).contains { region.state(of: $0) == .unwritten }
  }

  /// Returns the functions that a step writes or revisits, and that are still the learner's.
  func keptRegions(neededBy step: Step) -> [Region] {
    regions.filter { $0.isNeeded(by: step) && isKept($0) }
  }

  mutating func replace(_ regions: [Region], for step: Step) {
    for region in regions { self[region] = .replace(for: step) }
  }

  // MARK: - Additions

  /// Adds a step's code to each kept function that seems to lack it.
  mutating func addMissingCode(for step: Step) {
    for region in regions {
      guard case .keep(let added) = self[region] else { continue }
      let wanted: [Addition] = added + missingAdditions(to: region, for: [step])
      self[region] = .keep(adding: region.additions.filter(wanted.contains))
    }
  }

  /// Returns what some steps add to a function, unless it already has that very code.
  func possibleAdditions(to region: Region, for steps: [Step]) -> [Addition] {
    region.additions.filter { addition in
      steps.contains { $0.number == addition.step }
        && !functions(of: region).contains { region.has(addition, in: $0) }
    }
  }

  /// Returns those of the possible additions whose work the learner doesn't seem to have done.
  ///
  /// They've done it if the function or its helpers use every member that the addition brings in.
  func missingAdditions(to region: Region, for steps: [Step]) -> [Addition] {
    let possible: [Addition] = possibleAdditions(to: region, for: steps)
    guard !possible.isEmpty else { return [] }
    let members: [Declaration] = files.values.flatMap(\.declarations).filter { !$0.isType }
    let used: Set<String> = wordsUsed(by: region, among: members)
    return possible.filter { addition in
      !addition.newWords.intersection(members.map(\.name)).isSubset(of: used)
    }
  }

  /// Returns the words in a function and in the members that it uses, other than steps' functions.
  private func wordsUsed(by region: Region, among members: [Declaration]) -> Set<String> {
    var visitedKeys: Set<String> = Set(solution.regions.map(\.declaration.key))
    var pending: [ArraySlice<Token>] = functions(of: region).map(\.tokens)
    var words: Set<String> = []
    while let tokens = pending.popLast() {
      words.formUnion(tokens.map(\.text))
      for member in members.used(in: tokens) where visitedKeys.insert(member.key).inserted {
        pending.append(member.tokens)
      }
    }
    return words
  }

  private func functions(of region: Region) -> [SourceFile.Function] {
    solution.implementations(of: region, in: files).compactMap(\.declaration.function)
  }

  // MARK: - The resulting code

  /// - Throws: `CatchUp.Obstacle` if it isn't certain where one of the functions starts and ends.
  func code() throws -> Submission {
    let included: [String] = includedSteps.map(\.number)
    let replaced: [Region] = regions.filter { !isKept($0) }
    do {
      let code: Submission = try StepReset(original, solution: solution).replacing(replaced) {
        region, function in
        let lastStep: String = region.steps.last(where: included.contains) ?? region.step
        let lines: [String] = region.lines(asOf: lastStep)
        return function.hasBody(lines) ? nil : lines
      }
      return try regions.reduce(code) { code, region in try extending(region, in: code) }
    } catch let error as WorkbookError {
      throw CatchUp.Obstacle.unusableFiles(error.description)
    }
  }

  private func extending(_ region: Region, in code: Submission) throws -> Submission {
    guard case .keep(let additions) = self[region], let last = additions.last else { return code }
    let files: [String: SourceFile] = code.sourceFiles
    var bodies: [Submission.NewBody] = []
    let versions: [(path: String, declaration: Declaration)] =
      solution.implementations(of: region, in: files)
    for (path, declaration) in versions {
      guard let file = files[path], let function = declaration.function else { continue }
      // The solution's later version has the new code where it reads best.
      if versions.count == 1, region.isUnedited(function, in: file) {
        return try StepReset(code, solution: solution).replacing([region]) { _, _ in
          region.lines(asOf: last.step)
        }
      }
      let lines: [String] = region.body(of: declaration, in: file, adding: additions)
      bodies.append(Submission.NewBody(path: path, function: function, lines: lines))
    }
    return code.replacingBodies(bodies)
  }
}

extension ReferenceSolution.Region {
  func isNeeded(by step: Step) -> Bool { isNeeded(by: step.number, isOptional: step.isOptional) }
}

extension ReferenceSolution {
  /// Returns the step's function that has a compile error, or nil if the error is somewhere else.
  func region(containing error: SubmissionError, in code: Submission) -> Region? {
    let files: [String: SourceFile] = code.sourceFiles
    return regions.first { region in
      implementations(of: region, in: files).contains { $0.declaration.key == error.declarationKey }
    }
  }
}
