internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// What `carry` last copied into a chapter, which tells an edited copy from an outdated one.
struct CarryRecord: Codable, Hashable {
  struct File: Codable, Hashable {
    /// The digest of the whole file.
    let digest: String
    /// The digests of the copied declarations, by key.
    let declarations: [String: [String]]

    init(text: String, copies: [(key: String, declaration: Declaration)]) {
      digest = ContentHash.digest(of: [text])
      declarations = Dictionary(copies.map { ($0.key, [$0.declaration.digest]) }) {
        ($0 + $1).unique
      }
    }
  }

  /// The inherited files, by name.
  var files: [String: File] = [:]

  static func path(for chapter: Chapter) -> String { ".workbook/carried/\(chapter.folder).json" }

  /// Returns the learner's record for a chapter, which is empty if it's missing or corrupt.
  static func read(for chapter: Chapter, context: CommandContext) -> CarryRecord {
    let file = (context.learnerRoot ?? context.root).appendingPathComponent(path(for: chapter))
    return (try? JSONDecoder().decode(Self.self, from: Data(contentsOf: file))) ?? CarryRecord()
  }
}

extension Declaration {
  /// The code after the name, which a later chapter may have changed.
  var definition: [String] { tokens.dropFirst(2).code }
  var digest: String { ContentHash.digest(of: [definition.joined(separator: " ")]) }
}
