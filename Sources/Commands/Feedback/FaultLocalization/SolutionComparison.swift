package import Grading
internal import Platform
package import SwiftSource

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
    let state: ImplementationState
    /// Finding the names takes time, and most members are never asked about.
    fileprivate let usage: @Sendable () -> NameUsage

    var names: NameUsage { usage() }

    var key: String { suspect.key }
    var isAdded: Bool { original == nil }

    func uses(_ other: Member) -> Bool { key != other.key && names.refers(to: other.declaration) }
  }

  /// The submission, with the current edition's names.
  package let submission: Submission
  let regions: [ReferenceSolution.Region]
  private(set) var members: [Member] = []

  package init(_ written: Submission, context: CommandContext) throws {
    self.init(
      written, solution: try context.solution(of: written.chapter),
      solved: try written.chapter.solvedSources(in: context).mapValues(SourceFile.init))
  }

  /// - Parameter solved: All of the solution's files, keyed by their paths in `Chapters`.
  package init(_ written: Submission, solution: ReferenceSolution, solved: [String: SourceFile]) {
    regions = solution.regions
    var files = solved.filter { written.files[$0.key] != nil }
    for (path, text) in written.sources where text != solved[path]?.text {
      files[path] = SourceFile(text)
    }
    var renamedFiles = files
    if files.values.contains(where: \.isLegacyEdition) {
      // A released Given.swift doesn't compile once it's renamed, so use the current one.
      let provided = ["Given.swift", "StoreCompatibility.swift"]
      files.merge(solved.filter { provided.contains(String($0.key.fileName)) }) { $1 }
      submission = Submission(files.mapValues(\.text), chapter: written.chapter).renamed
      renamedFiles = submission.sourceFiles
    } else {
      submission = written
    }
    let originals = Dictionary(grouping: solved.members, by: \.declaration.title)
    let all = Dictionary(grouping: files.members.map(\.declaration), by: \.name)
    let index: NameIndex = NameIndex(renamedFiles.learnerFiles)
    for (old, new) in zip(files.members, renamedFiles.members) {
      let declaration = new.declaration
      let namesakes = originals[declaration.title, default: []].filter {
        $0.declaration.owner == declaration.owner
      }
      let original =
        namesakes.first { $0.declaration.key == declaration.key }
        ?? (namesakes.count == 1 && declaration.has("public") ? namesakes[0] : nil)
      let region = solution.regions.first { $0.declaration.key == declaration.key }
      let state: ImplementationState =
        declaration.function.flatMap { region?.state(of: $0) } ?? declaration.state
      let isSame =
        original?.declaration.codeWithoutAccessLevel == declaration.codeWithoutAccessLevel
      // A constant that `init` sets has no code of its own.
      let isBare = declaration.keyword == "let" && !declaration.code.contains("=")
      members.append(
        Member(
          suspect: Suspect(old.declaration, path: old.path, among: all[old.declaration.name] ?? []),
          declaration: declaration,
          original: original.map { ($0.declaration, $0.file) },
          isChanged: state != .unwritten && !isSame && !isBare, state: state,
          usage: { [path = new.path] in index.usage(in: declaration, at: path) }))
    }
  }

  /// The members that the learner has added, or written differently from the solution.
  package var changes: [Suspect] { members.filter(\.isChanged).map(\.suspect) }

  /// Returns the learner's own functions and computed properties that a step's functions use.
  package func helpers(of step: Step) -> [(path: String, declaration: Declaration)] {
    let roots: [Member] = members.filter { member in
      !member.isAdded && ownership(of: member).writers.contains(step)
    }
    return dependencies(of: roots, where: \.isAdded).filter { !$0.declaration.isStoredProperty }
      .map { ($0.suspect.position.file, $0.declaration) }
  }

  func members(for suspects: [Suspect]) -> [Member] {
    suspects.compactMap { suspect in members.first { $0.key == suspect.key } }
  }

  /// Returns the members that `roots` use, however indirectly, with the nearest first.
  ///
  /// - Parameter isFollowed: Whether to include a member, and to look at what it uses in turn.
  func dependencies(of roots: [Member], where isFollowed: (Member) -> Bool = { _ in true })
    -> [Member]
  {
    var found = roots
    var seen = Set(roots.map(\.key))
    var next = 0
    while next < found.count {
      let user = found[next]
      found += members.filter { user.uses($0) && isFollowed($0) && seen.insert($0.key).inserted }
      next += 1
    }
    return Array(found.dropFirst(roots.count))
  }
}

extension [String: SourceFile] {
  /// The functions and properties outside the compatibility files.
  fileprivate var members: [(path: String, file: SourceFile, declaration: Declaration)] {
    learnerFiles.sorted { $0.key < $1.key }
      .flatMap { path, file in file.declarations.filter { !$0.isType }.map { (path, file, $0) } }
  }
}

extension Declaration {
  fileprivate var codeWithoutAccessLevel: [String] {
    let levels = ["public", "internal", "fileprivate", "private", "(", "set", ")"]
    return modifiers.code.filter { !levels.contains($0) } + code
  }
}
