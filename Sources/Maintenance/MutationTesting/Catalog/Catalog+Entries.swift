internal import CLI
internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

extension Catalog {
  typealias Item = (mutant: Mutant, job: GradingJob)

  /// Returns all entries for the given chapters, plus each chapter's reference solution.
  ///
  /// - Parameters:
  ///   - only: The name of a single entry to return instead.
  ///   - sample: A random selection of entries to return instead.
  /// - Throws: `WorkbookError` that lists every error in the catalogs, with its file and line.
  static func entries(
    of chapters: [Chapter], only: String? = nil, sample: EntrySample? = nil,
    in context: CommandContext
  ) throws -> [Item] {
    try entries(of: chapters, in: context) { all in
      if let sample { return sample.draw(from: all) }
      guard let only else { return all + chapters.map(Mutant.reference(for:)) }
      let chosen = all.filter { $0.name == only }
      guard chosen.isEmpty else { return chosen }
      let hint = only.suggestion(among: all.map(\.name))
      throw UsageError("Unknown mutant or variant '\(only)'.\(hint)")
    }
  }

  /// Returns the mutants for `step`, plus the chapter's variants and reference solution. Each
  /// is graded on that step only.
  static func entries(for step: Step, chapter: Chapter, in context: CommandContext) throws -> [Item]
  {
    try entries(of: [chapter], in: context) { all in
      all.filter { $0.step == step || $0.isVariant } + [.reference(for: chapter)]
    }.map { item in
      var item = item
      item.job.steps = item.mutant.kind == .experiment ? [] : [step]
      if item.mutant.step != step { item.mutant.experiments = [] }
      return item
    }
  }

  /// Returns the chapters' mutants, each to be graded on its own step and on nothing else.
  static func mutantsOnOwnSteps(of chapters: [Chapter], in context: CommandContext) throws -> [Item]
  {
    try entries(of: chapters, in: context) { all in all.filter { $0.brokenRule != nil } }
      .map { item in
        var item: Item = item
        item.job.steps = [item.mutant.step]
        item.job.locatesBug = false
        item.mutant.experiments = []
        return item
      }
  }

  private static func entries(
    of chapters: [Chapter], in context: CommandContext,
    choosing choose: ([Mutant]) throws -> [Mutant]
  ) throws -> [Item] {
    let (entries, errors) = try load(chapters, in: context, choosing: choose)
    if errors.isEmpty { return entries }
    throw WorkbookError(errors.map(\.description).unique.joined(separator: "\n"))
  }

  /// Applies the chosen entries' diffs, and returns the entries that work and the others' errors.
  static func load(
    _ chapters: [Chapter], in context: CommandContext,
    choosing choose: ([Mutant]) throws -> [Mutant]
  ) throws -> (entries: [Item], errors: [CatalogError]) {
    let catalogs = try chapters.map { try Catalog(chapter: $0, context: context) }
    let chosen = try choose(catalogs.flatMap(\.mutants))
    var entries: [Item] = []
    var errors: [CatalogError] = []
    for (chapter, catalog) in zip(chapters, catalogs) {
      errors += catalog.errors
      let chapterFiles = [path(for: chapter), chapter.solutionPath]
      let selected = chosen.filter { chapterFiles.contains($0.position.file) }
      guard !selected.isEmpty else { continue }
      let solutionFiles = try chapter.solvedSources(in: context)
      let solution = PatchableAnswer(solutionFiles)
      let solutionCode = normalized(solutionFiles)
      var namesByCode = [solutionCode: "the solution"]
      for mutant in selected {
        do {
          let base =
            try mutant.replacementFolder.map {
              try answer(in: $0, for: mutant, chapter, in: context)
            }
            ?? catalog.base(of: mutant).map { try solution.applying($0.patches) }
          guard let patched = try? (base ?? solution).applying(mutant.patches) else {
            errors += (base ?? solution).errors(in: mutant.patches)
            errors += try mutant.ports.flatMap {
              try answer(in: $0.answer, for: mutant, chapter, in: context).errors(in: $0.patches)
            }
            continue
          }
          let files = patched.files
          let steps = try mutant.stepsToGrade(in: chapter)
          let changedFiles = files.filter { $0.value != solutionFiles[$0.key] }
          let code = solutionCode.merging(normalized(changedFiles)) { $1 }
          if mutant.kind != .reference, mutant.kind != .experiment,
            let duplicate = namesByCode.updateValue(mutant.name, forKey: code)
          {
            throw mutant.position.error("\(mutant.name) has the same code as \(duplicate)")
          }
          let isDifferent = mutant.replacementFolder?.hasPrefix("Different/") == true
          var job = GradingJob(
            name: mutant.name, files: files, chapter: chapter, steps: steps,
            extraRuns: mutant.extraRuns, expectedRule: mutant.brokenRule,
            patchedKeys: base.map(patched.changedKeys), variantStep: catalog.base(of: mutant)?.step,
            isDifferentAnswer: isDifferent)
          job.otherAnswers = try otherAnswers(for: mutant, chapter, in: context).filter {
            $0.files != files
          }
          entries.append((mutant, job))
        } catch let error as CatalogError {
          errors.append(error)
        }
      }
    }
    return (entries, errors)
  }

  /// Returns the other answers that an entry's experiments run on, each with the entry's change.
  ///
  /// A change to the solution must show its lesson without the optional steps too.
  private static func otherAnswers(
    for mutant: Mutant, _ chapter: Chapter, in context: CommandContext
  )
    throws -> [(name: String, files: [String: String])]
  {
    guard !mutant.experiments.isEmpty else { return [] }
    var ports = mutant.ports
    if mutant.base == nil, mutant.replacementFolder == nil,
      !ports.contains(where: { $0.answer == Mutant.Port.required })
    {
      ports.append(Mutant.Port(answer: Mutant.Port.required, patches: mutant.patches))
    }
    return try ports.map { port in
      let answer = try answer(in: port.answer, for: mutant, chapter, in: context)
      do {
        return (port.answer, try answer.applying(port.patches).files)
      } catch let error as CatalogError {
        throw error.position.error("in the answer '\(port.answer)', \(error.problem)")
      }
    }
  }

  /// Returns the chapter's files from a folder, using the solution for any missing file.
  private static func answer(
    in folder: String, for mutant: Mutant, _ chapter: Chapter, in context: CommandContext
  ) throws -> PatchableAnswer {
    let solutionFiles = try chapter.solvedSources(in: context)
    var files = solutionFiles
    if folder == Mutant.Port.required {
      let optionalStep = mutant.step.isOptional ? mutant.step.number : nil
      files[chapter.statePath] = try context.solution(of: chapter)
        .replacingBodies { $0.requiredLines(including: optionalStep) }
      return PatchableAnswer(files)
    }
    for path in chapter.paths {
      files[path] = (try? context.read("Tests/Mutants/\(folder)/\(path.fileName)")) ?? files[path]
    }
    guard files != solutionFiles else {
      throw mutant.position.error(
        "\(mutant.name): Tests/Mutants/\(folder) has no learner file for chapter \(chapter.number)")
    }
    return PatchableAnswer(files)
  }

  /// Returns the code without indentation or blank lines, for detecting duplicate mutants.
  private static func normalized(_ files: [String: String]) -> [String: [String]] {
    files.mapValues { $0.split(separator: "\n").map { $0.trimmed }.filter { !$0.isEmpty } }
  }
}
