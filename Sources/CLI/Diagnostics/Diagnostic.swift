internal import Foundation
internal import Grading

/// What a compiler says about one place.
package struct Diagnostic: Hashable, Sendable {
  enum Kind: String, Hashable, Sendable { case error, warning, note }

  /// From the workbook's folder, if it lies there.
  package let file: String
  package let line: Int
  /// In bytes, from 1.
  let column: Int
  let kind: Kind
  package let message: String
  /// What the compiler adds to it, also about other places.
  var notes: [Diagnostic] = []

  var position: SourcePosition { SourcePosition(file: file, line: line) }
  package var headline: String { "\(file):\(line):\(column): \(kind.rawValue): \(message)" }
}

/// What a build printed, read for what went wrong.
///
/// There are two ways in which a build shows an error. One has each note in a line like the
/// error's. The other draws the notes below the lines of source that they are about.
package struct BuildLog: Error, Hashable {
  /// Errors and warnings, each once, in the order in which they came.
  let diagnostics: [Diagnostic]
  package let lines: [String]

  package var errors: [Diagnostic] { diagnostics.filter { $0.kind == .error } }

  /// Whether the compiler has failed, and none of its errors is here.
  var isMissingErrors: Bool { errors.isEmpty && lines.contains("Failed frontend command:") }

  /// - Parameter root: paths below it are shortened.
  init(lines: [String], root: URL) {
    self.lines = lines
    let prefix = root.path.hasSuffix("/") ? root.path : root.path + "/"
    var found: [Diagnostic] = []
    // The file and the line that are being shown.
    var shown: (file: String, line: Int)?
    for line in lines {
      if let head = Self.parseHeadline(line, rootPrefix: prefix) {
        shown = (head.file, head.line)
        if head.kind == .note, !found.isEmpty {
          found[found.count - 1].notes.append(head)
        } else {
          found.append(head)
        }
      } else if let row = line.prefixMatch(of: /\s*(\d+) \|/) {
        shown?.line = Int(row.1) ?? 0
      } else if let shown, !found.isEmpty, let note = Self.parseInlineNote(line, at: shown) {
        found[found.count - 1].notes.append(note)
      }
    }
    diagnostics = Self.unique(found)
  }

  /// SwiftPM reports most things twice: from the module's interface and from its code.
  private static func unique(_ found: [Diagnostic]) -> [Diagnostic] {
    var places: [String: Int] = [:]
    var unique: [Diagnostic] = []
    for diagnostic in found {
      if let index = places[diagnostic.headline] {
        let known = Set(unique[index].notes)
        unique[index].notes += diagnostic.notes.filter { !known.contains($0) }
      } else {
        places[diagnostic.headline] = unique.count
        unique.append(diagnostic)
      }
    }
    return unique
  }

  /// The first line of a diagnostic. Behind some messages the compiler writes the name of a page in
  /// its manual, or a space.
  private static func parseHeadline(_ line: String, rootPrefix prefix: String) -> Diagnostic? {
    let pattern = /([^|]+?):(\d+):(\d+): (error|warning|note): (.*?)(?: \[#[-\w:]+\])?\s*/
    guard let match = line.wholeMatch(of: pattern),
      let line = Int(match.2), let column = Int(match.3),
      let kind = Diagnostic.Kind(rawValue: String(match.4)),
      // A note may be about the standard library, of which there is no file.
      kind == .note || match.1.hasPrefix("/") || match.1.hasPrefix("Chapters/")
    else { return nil }
    let file = match.1.hasPrefix(prefix) ? match.1.dropFirst(prefix.count) : match.1
    return Diagnostic(
      file: String(file), line: line, column: column, kind: kind, message: String(match.5))
  }

  /// A note that is drawn below the line of source that was shown last.
  private static func parseInlineNote(_ line: String, at shown: (file: String, line: Int))
    -> Diagnostic?
  {
    guard let match = line.wholeMatch(of: /\s*\| (.*?)[|`]- note: (.*?)(?: \[#[-\w:]+\])?\s*/)
    else { return nil }
    return Diagnostic(
      file: shown.file, line: shown.line, column: match.1.utf8.count + 1, kind: .note,
      message: String(match.2))
  }
}
