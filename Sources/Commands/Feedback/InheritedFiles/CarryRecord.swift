internal import Foundation
package import Grading
internal import Platform
package import SwiftSource

/// What `carry` last copied into a chapter, which tells an edited copy from an outdated one.
package struct CarryRecord: Codable, Hashable {
  package struct File: Codable, Hashable {
    package fileprivate(set) var digest: String
    /// The digests of the copied declarations, by key.
    package fileprivate(set) var declarations: [String: [String]]

    package init(text: String, copies: [(key: String, declaration: Declaration)]) {
      digest = ContentHash.digest(of: [text])
      // A copy's digest differs from its original's if a member has lost its access level.
      let written = SourceFile(text).declarations.filter { copies.map(\.key).contains($0.key) }
      let all: [(String, Declaration)] = copies + written.map { ($0.key, $0) }
      declarations = Dictionary(all.map { ($0, [$1.digest]) }) { ($0 + $1).unique }
    }
  }

  /// The files that received copies, by name.
  package var files: [String: File] = [:]

  package init() {}

  package static func path(for chapter: Chapter) -> String {
    ".workbook/carried/\(chapter.folder).json"
  }

  /// Returns the learner's record for a chapter, which is empty if it's missing or corrupt.
  package static func read(for chapter: Chapter, context: CommandContext) -> CarryRecord {
    let root: URL = context.learnerWork?.root ?? context.root
    let file: URL = root.appendingPathComponent(path(for: chapter))
    guard var record = try? JSONDecoder().decode(Self.self, from: Data(contentsOf: file)) else {
      return CarryRecord()
    }
    let submission = Submission(chapter: chapter, context: context)
    let renamed = submission.renamed
    for path in submission.files.keys {
      guard let old = submission.text(at: path), let new = renamed.text(at: path), old != new else {
        continue
      }
      record.files[String(path.fileName)]?.rename(from: old, to: new)
    }
    return record
  }
}

extension CarryRecord.File {
  /// Translates a legacy file's record to the current names, forgetting the copies edited since.
  fileprivate mutating func rename(from old: String, to new: String) {
    if digest == ContentHash.digest(of: [old]) { digest = ContentHash.digest(of: [new]) }
    let copies = zip(SourceFile(old).declarations, SourceFile(new).declarations).filter {
      old, new in
      [old, new].contains { declarations[$0.key]?.contains($0.digest) == true }
    }
    declarations = Self(text: new, copies: copies.map { ($1.key, $1) }).declarations
  }
}

extension Declaration {
  /// The code after the name, which a later chapter may have changed.
  package var definition: [String] { tokens.dropFirst(2).code }
  package var digest: String { ContentHash.digest(of: [definition.joined(separator: " ")]) }
}
