package import Grading
internal import Platform
internal import SwiftSource

/// A submission's functions and properties, each paired with the solution's version.
package struct SolutionComparison: Sendable {
  struct Member: Sendable {
    let suspect: Suspect
    /// The declaration, with the current edition's names.
    let declaration: Declaration
    /// The solution's version and its file, or nil if the learner added this member.
    let original: (declaration: Declaration, file: SourceFile)?
    /// Whether the learner has written code here that differs from the solution's.
    let isChanged: Bool

    func uses(_ other: Member) -> Bool {
      suspect != other.suspect
        && declaration.tokens.dropFirst(2).contains { $0.text == other.declaration.name }
    }
  }

  /// The submission, with the current edition's names.
  let submission: Submission
  private(set) var members: [Member] = []

  package init(_ written: Submission, context: CommandContext) throws {
    let solution = try context.solution(of: written.chapter)
    let solved = Submission(
      try written.chapter.solvedSources(in: context), chapter: written.chapter)
    let written = written.updatingProvidedFiles(from: solved)
    submission = written.renamed
    let originals = solved.members
    let asWritten = written.members
    let all = asWritten.map(\.declaration)
    for (old, new) in zip(asWritten, submission == written ? asWritten : submission.members) {
      let declaration = new.declaration
      let namesakes = originals.filter {
        $0.declaration.title == declaration.title && $0.declaration.owner == declaration.owner
      }
      let original =
        namesakes.first { $0.declaration.key == declaration.key }
        ?? (namesakes.count == 1 && declaration.has("public") ? namesakes[0] : nil)
      let region = solution.regions.first { $0.declaration.key == declaration.key }
      let isUntouched = declaration.function.flatMap { region?.isUntouched($0) } ?? false
      let isSame =
        original?.declaration.codeWithoutAccessLevel == declaration.codeWithoutAccessLevel
      members.append(
        Member(
          suspect: Suspect(old.declaration, path: old.path, among: all), declaration: declaration,
          original: original.map { ($0.declaration, $0.file) },
          isChanged: !isUntouched && !isSame))
    }
  }

  /// The members that the learner has added, or written differently from the solution.
  package var changes: [Suspect] { members.filter(\.isChanged).map(\.suspect) }

  /// Returns the members that refer to one of the given members by name.
  package func callers(of keys: [String]) -> [Suspect] {
    let callees = members.filter { keys.contains($0.suspect.key) }
    return members.filter { callees.contains(where: $0.uses) }.map(\.suspect)
  }

  /// Returns the changed members that could explain a failure, most likely first.
  ///
  /// The guesses come first, and then whatever is the fewest calls away from them. A member that
  /// the learner added is represented by its callers, unless it's one of the guesses.
  func candidates(startingWith guesses: [Suspect]) -> [Member] {
    var order = guesses.compactMap { guess in members.firstIndex { $0.suspect.key == guess.key } }
    let guessed = order
    let functions = members.indices.filter { !members[$0].declaration.isStoredProperty }
    var next = 0
    while next < order.count {
      let member = members[order[next]]
      order += functions.filter {
        !order.contains($0) && (member.uses(members[$0]) || members[$0].uses(member))
      }
      next += 1
    }
    return (order + functions + members.indices).unique.filter {
      members[$0].isChanged && (members[$0].original != nil || guessed.contains($0))
    }.map { members[$0] }
  }

  /// Returns the functions and computed properties that the learner added, and `member` uses.
  func helpers(of member: Member) -> [Member] {
    members.filter { $0.original == nil && !$0.declaration.isStoredProperty && member.uses($0) }
  }
}

extension Submission {
  /// The functions and properties outside the compatibility files.
  fileprivate var members: [(path: String, file: SourceFile, declaration: Declaration)] {
    sourceFiles.filter { !$0.key.isCompatibilityFile }.sorted { $0.key < $1.key }
      .flatMap { path, file in file.declarations.filter { !$0.isType }.map { (path, file, $0) } }
  }
}

extension Declaration {
  fileprivate var codeWithoutAccessLevel: [String] {
    let levels = ["public", "internal", "fileprivate", "private", "(", "set", ")"]
    return modifiers.code.filter { !levels.contains($0) } + code
  }
}
