internal import Foundation
package import Grading
internal import Platform
internal import SwiftSource

/// Gives a legacy chapter's files the current edition's names, without moving any declaration.
///
/// It has no type checker, so its output must be verified before it replaces a learner's file.
package struct ChapterRenamer {
  /// The renamed files, with the keys that they were given.
  package private(set) var files: [String: String]
  /// The learner's own declarations that have one of the new names. They get the prefix `my`.
  package private(set) var collisions: [String] = []
  package let isLegacy: Bool

  /// - Parameters:
  ///   - files: The chapter's files by path or name. Those of the current edition don't change.
  package init(_ files: [String: String], chapter: Chapter) {
    self.files = files
    let parsed = files.learnerFiles.mapValues(SourceFile.init)
    isLegacy = parsed.values.contains(where: \.isLegacyEdition)
    guard isLegacy else { return }
    let inherited = chapter.inheritedFiles.map(\.name)
    let own = parsed.filter { !inherited.contains(String($0.key.fileName)) }
    let ownDeclarations = own.values.flatMap(\.declarations)
    let declarations = parsed.values.flatMap(\.declarations)
    let displaced = Rename.all(inChapter: chapter.number).filter { rename in
      // If a member's old name is gone, the learner has renamed that member by hand.
      let isRenamedByHand = rename.owner != nil && !declarations.hasOldName(of: rename)
      return !isRenamedByHand
        && ownDeclarations.contains {
          $0.title == rename.new.title && $0.name != "init"
            && ($0.ownerName == rename.owner || rename.isType && rename.owner == nil)
        }
    }.map {
      let name = $0.new.title.prefix(1).uppercased() + $0.new.title.dropFirst()
      return Rename(owner: $0.owner, old: $0.new, new: .init(($0.isType ? "My" : "my") + name))
    }
    collisions = displaced.map(\.old.base).unique
    for (path, file) in parsed {
      let number = path.fileName == "Sessions.swift" && own[path] == nil ? 7 : chapter.number
      let renames = Rename.all(inChapter: number).filter { rename in
        // The learner's own type hides a library type of the same name.
        rename.owner != nil || rename.old.base == "Door"
          || !ownDeclarations.contains { $0.title == rename.old.title }
      }
      let renamer = TokenRenamer(
        file, renames: renames + (own[path] == nil ? [] : displaced), declarations: declarations)
      self.files[path] = files[path].map(renamer.applied)
    }
  }
}

extension Declaration {
  /// The unqualified name of the enclosing type.
  var ownerName: String? { owner?.split(separator: ".").last.map(String.init) }
}

extension [Declaration] {
  func hasOldName(of rename: Rename) -> Bool {
    contains { $0.title == rename.old.title && $0.ownerName == rename.owner }
  }
}

extension Submission {
  package var isLegacyEdition: Bool { sourceFiles.values.contains(where: \.isLegacyEdition) }

  /// The same code with the current edition's names.
  package var renamed: Submission {
    let renamer = ChapterRenamer(sources, chapter: chapter)
    return renamer.isLegacy ? Submission(renamer.files, chapter: chapter) : self
  }
}
