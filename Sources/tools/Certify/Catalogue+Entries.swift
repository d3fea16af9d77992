internal import Commands
internal import Foundation
internal import Lab

extension Catalogue {
  /// Stands between a chapter's files, which are changed as one text: a diff finds its function in
  /// any of them.
  private static let seam = "\n// The next file\n"

  /// What is to be certified, read and checked before anything is built.
  ///
  /// - Parameter only: the name of one entry; nil for all.
  /// - Throws: `Trouble`, with every mistake in the catalogues, each with its file and line.
  static func entries(
    of chapters: [Chapter], only: String? = nil, in surroundings: Surroundings
  ) throws -> [(mutant: Mutant, entry: Entry)] {
    var entries: [(mutant: Mutant, entry: Entry)] = []
    var errors: [CatalogueError] = []
    for chapter in chapters {
      let catalogue = try Catalogue(of: chapter, in: surroundings)
      errors += catalogue.errors
      let solved = try chapter.solved(in: surroundings)
      let paths = solved.keys.sorted()
      let solution = SourceFile(paths.compactMap { solved[$0] }.joined(separator: seam))
      var names = [key(solved): "the solution"]
      for mutant in catalogue.mutants {
        do {
          guard let index = chapter.steps.firstIndex(of: mutant.step) else {
            throw CatalogueError(
              place: mutant.place, problem: "step \(mutant.step.number) is of another chapter")
          }
          let files =
            try mutant.whole.map { try whole($0, of: chapter, mutant, solved, in: surroundings) }
            ?? Dictionary(
              uniqueKeysWithValues: zip(
                paths, mutant.applied(to: solution).components(separatedBy: seam)))
          if let twin = names.updateValue(mutant.name, forKey: key(files)) {
            throw CatalogueError(
              place: mutant.place, problem: "\(mutant.name) is the same code as \(twin)")
          }
          let steps = mutant.isVariant ? chapter.steps : Array(chapter.steps[...index])
          let entry = Entry(
            name: mutant.name, files: files, chapter: chapter, steps: steps, runs: mutant.runs)
          entries.append((mutant, entry))
        } catch let error as CatalogueError {
          errors.append(error)
        }
      }
    }
    guard errors.isEmpty else { throw Trouble(errors.map(\.description).joined(separator: "\n")) }
    guard let only else { return entries }
    let chosen = entries.filter { $0.mutant.name == only }
    guard chosen.isEmpty else { return chosen }
    let hint = only.hint(among: entries.map(\.mutant.name))
    throw UsageError("There is no mutant or variant '\(only)'.\(hint)")
  }

  /// The chapter's files as they are in a folder; those that are not there are solved.
  private static func whole(
    _ folder: String, of chapter: Chapter, _ mutant: Mutant, _ solved: [String: String],
    in surroundings: Surroundings
  ) throws -> [String: String] {
    var files = solved
    for path in chapter.paths {
      let name = path.split(separator: "/").last ?? ""
      files[path] =
        (try? surroundings.read("Tests/Mutants/\(folder)/\(name)")) ?? files[path]
    }
    guard files != solved else {
      throw CatalogueError(
        place: mutant.place,
        problem: "\(mutant.name): no learner's file of chapter \(chapter.number) is in "
          + "Tests/Mutants/\(folder)")
    }
    return files
  }

  /// The code without indentation and empty lines: what makes two mutants the same.
  private static func key(_ files: [String: String]) -> String {
    files.sorted { $0.key < $1.key }.map { path, text in
      let lines = text.split(separator: "\n").map(\.trimmed)
      return path + "\n" + lines.filter { !$0.isEmpty }.joined(separator: "\n")
    }.joined(separator: "\n")
  }
}

extension Chapter {
  /// The learner's files, by path, each as the solution has it.
  func solved(in surroundings: Surroundings) throws -> [String: String] {
    var files = [statePath: try MarkedSource(surroundings.read(solutionPath)).stripped]
    for inheritance in inherited {
      files[path(of: inheritance)] = try surroundings.read(solutionPath(of: inheritance))
    }
    return files
  }
}
