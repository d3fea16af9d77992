internal import CLI
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

extension Catalog {
  /// Stands between a chapter's files, which are changed as one text: a diff finds its function in
  /// any of them.
  private static let fileSeparator = "\n// The next file\n"

  /// Returns the entries of whole chapters, and each chapter's reference.
  ///
  /// - Parameters:
  ///   - only: the name of the one entry to return instead.
  ///   - sample: selects the entries to return instead.
  /// - Throws: `WorkbookError` with every mistake in the catalogs, each with its file and line.
  static func entries(
    of chapters: [Chapter], only: String? = nil, sample: EntrySample? = nil,
    in surroundings: CommandContext
  ) throws -> [(mutant: Mutant, entry: GradingJob)] {
    try entries(of: chapters, in: surroundings) { all in
      if let sample { return sample.draw(from: all) }
      guard let only else { return all + chapters.map(Mutant.reference(of:)) }
      let chosen = all.filter { $0.name == only }
      guard chosen.isEmpty else { return chosen }
      let hint = only.suggestion(among: all.map(\.name))
      throw UsageError("There is no mutant or variant '\(only)'.\(hint)")
    }
  }

  /// Returns a step's mutants, all of its chapter's variants and the reference, each to be graded
  /// on that step alone.
  static func entries(
    for step: Step, of chapter: Chapter, in surroundings: CommandContext
  ) throws -> [(mutant: Mutant, entry: GradingJob)] {
    try entries(of: [chapter], in: surroundings) { all in
      all.filter { $0.step == step || $0.isVariant } + [.reference(of: chapter)]
    }.map { item in
      var item = item
      item.entry.steps = item.mutant.kind == .experiment ? [] : [step]
      if item.mutant.step != step { item.mutant.experiments = [] }
      return item
    }
  }

  private static func entries(
    of chapters: [Chapter], in surroundings: CommandContext,
    choosing choose: ([Mutant]) throws -> [Mutant]
  ) throws -> [(mutant: Mutant, entry: GradingJob)] {
    let catalogs = try chapters.map { try Catalog(of: $0, in: surroundings) }
    let chosen = try choose(catalogs.flatMap(\.mutants))
    var entries: [(mutant: Mutant, entry: GradingJob)] = []
    var errors: [CatalogError] = []
    for (chapter, catalog) in zip(chapters, catalogs) {
      errors += catalog.errors
      let own = chosen.filter {
        [path(of: chapter), chapter.solutionPath].contains($0.position.file)
      }
      guard !own.isEmpty else { continue }
      let solved = try chapter.solvedSources(in: surroundings)
      let paths = solved.keys.sorted()
      let solution = SourceFile(paths.compactMap { solved[$0] }.joined(separator: fileSeparator))
      var names = [normalized(solved): "the solution"]
      for mutant in own {
        do {
          let files =
            try mutant.replacementFolder.map {
              try replacementFiles($0, of: chapter, mutant, solved, in: surroundings)
            }
            ?? Dictionary(
              uniqueKeysWithValues: zip(
                paths, mutant.applied(to: solution).components(separatedBy: fileSeparator)))
          let steps = try mutant.steps(of: chapter)
          if mutant.kind != .reference,
            let twin = names.updateValue(mutant.name, forKey: normalized(files))
          {
            throw CatalogError(
              position: mutant.position, problem: "\(mutant.name) is the same code as \(twin)")
          }
          let entry = GradingJob(
            name: mutant.name, files: files, chapter: chapter, steps: steps,
            extraRuns: mutant.extraRuns,
            expectedRule: mutant.brokenRule)
          entries.append((mutant, entry))
        } catch let error as CatalogError {
          errors.append(error)
        }
      }
    }
    guard errors.isEmpty else {
      throw WorkbookError(errors.map(\.description).joined(separator: "\n"))
    }
    return entries
  }

  /// The chapter's files as they are in a folder; those that are not there are solved.
  private static func replacementFiles(
    _ folder: String, of chapter: Chapter, _ mutant: Mutant, _ solved: [String: String],
    in surroundings: CommandContext
  ) throws -> [String: String] {
    var files = solved
    for path in chapter.paths {
      let name = path.split(separator: "/").last ?? ""
      files[path] =
        (try? surroundings.read("Tests/Mutants/\(folder)/\(name)")) ?? files[path]
    }
    guard files != solved else {
      throw CatalogError(
        position: mutant.position,
        problem: "\(mutant.name): no learner's file of chapter \(chapter.number) is in "
          + "Tests/Mutants/\(folder)")
    }
    return files
  }

  /// The code without indentation and empty lines: what makes two mutants the same.
  private static func normalized(_ files: [String: String]) -> String {
    files.sorted { $0.key < $1.key }.map { path, text in
      let lines = text.split(separator: "\n").map(\.trimmed)
      return path + "\n" + lines.filter { !$0.isEmpty }.joined(separator: "\n")
    }.joined(separator: "\n")
  }
}
