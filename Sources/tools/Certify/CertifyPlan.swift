internal import Commands
internal import Foundation
internal import Lab

/// What is to be certified, read and checked before anything is built.
struct CertifyPlan {
  let chapters: [Chapter]
  /// The name of one entry; nil for all.
  let only: String?

  /// - Throws: `Trouble`, with every mistake in the catalogues, each with its file and line.
  func jobs(
    in surroundings: Surroundings
  ) throws -> [(mutant: Mutant, job: Certifier.Job)] {
    var jobs: [(mutant: Mutant, job: Certifier.Job)] = []
    var problems: [String] = []
    var names: [String] = []
    for chapter in chapters {
      let catalogue = try Catalogue(of: chapter, in: surroundings)
      problems += catalogue.errors.map(\.description)
      let solved = try chapter.solved(in: surroundings)
      let solution = SolvedFiles(solved)
      var texts: [String: Mutant?] = [Self.key(solved): nil]
      for mutant in catalogue.mutants {
        names.append(mutant.name)
        do {
          guard chapter.steps.contains(mutant.step) else {
            throw CatalogueError(
              place: mutant.place, problem: "step \(mutant.step.number) is of another chapter")
          }
          let files =
            try mutant.whole.map {
              try Self.whole($0, of: chapter, mutant, solved, in: surroundings)
            } ?? solution.changed(by: mutant)
          if let twin = texts.updateValue(mutant, forKey: Self.key(files)) {
            throw CatalogueError(
              place: mutant.place,
              problem: "\(mutant.name) is the same code as \(twin?.name ?? "the solution")")
          }
          let steps = chapter.steps.prefix { mutant.isVariant || $0 != mutant.step }
          let own = mutant.isVariant ? [] : [mutant.step]
          jobs.append(
            (
              mutant,
              .init(
                chapter: chapter, entry: Entry(name: mutant.name, files: files),
                steps: steps + own, runs: mutant.runs)
            ))
        } catch let error as CatalogueError {
          problems.append(error.description)
        }
      }
    }
    guard problems.isEmpty else { throw Trouble(problems.joined(separator: "\n")) }
    guard let only else { return jobs }
    let chosen = jobs.filter { $0.mutant.name == only }
    guard chosen.isEmpty else { return chosen }
    throw UsageError(
      "There is no mutant or variant '\(only)'.\(only.hint(among: names))", command: "certify")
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
    var files = [statePath: try Skeleton.stripped(surroundings.read(solutionPath))]
    for inheritance in inherited {
      files[path(of: inheritance)] = try surroundings.read(solutionPath(of: inheritance))
    }
    return files
  }
}
