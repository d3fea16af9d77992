package import Foundation
package import Grading
internal import Platform

/// An error, warning, or note from the compiler.
package struct Diagnostic: Hashable, Sendable {
  package enum Kind: String, Hashable, Sendable { case error, warning, note }

  /// The file's path, relative to the workbook's root if it's inside the workbook.
  package let file: String
  package let line: Int
  /// The one-based column, in UTF-8 bytes.
  package let column: Int
  package let kind: Kind
  package let message: String
  /// The attached notes, which may refer to other positions.
  package var notes: [Diagnostic] = []

  package var position: SourcePosition { SourcePosition(file: file, line: line) }
  /// Whether it's in the generated code that needs a public `State` with the chapter's contract.
  package var isInHolder: Bool { file == SubmissionCompiler.holderFile }
  package var headline: String { "\(file):\(line):\(column): \(labeledMessage)" }
  package var labeledMessage: String { "\(kind.rawValue): \(message)" }

  /// Whether it's about a generic parameter, which any other mistake on its line can cause.
  fileprivate var isInferenceFailure: Bool { message.hasSuffix("could not be inferred") }

  /// Returns the compiler's own words, to go beside a diagnosis of the workbook's.
  func quotation(style: TextStyle) -> String {
    let place: String =
      file.hasPrefix("Chapters/") ? "at \(style.shortLocation(position))" : "in the grader"
    // An error in the holder has been reworded, and its note is the original.
    let original: Diagnostic = isInHolder ? notes.first ?? self : self
    return "The compiler's error, \(place): \(original.message)".escapingControlCharacters
  }
}

/// A build's output and the diagnostics parsed from it.
///
/// The compiler has two diagnostic styles. The `llvm` style formats notes just like errors, and the
/// `swift` style draws them below an excerpt of the source.
package struct BuildLog: Error, Hashable {
  /// The unique errors and warnings, in order of appearance.
  private(set) var diagnostics: [Diagnostic]
  package let lines: [String]

  /// The errors, line by line in order of appearance, with each line's most specific ones first.
  package var errors: [Diagnostic] {
    let all: [Diagnostic] = diagnostics.filter { $0.kind == .error }
    let lines: [SourcePosition: [Diagnostic]] = Dictionary(grouping: all, by: \.position)
    return all.map(\.position).unique.flatMap { position in
      let errors: [Diagnostic] = lines[position, default: []]
      return errors.filter { !$0.isInferenceFailure } + errors.filter(\.isInferenceFailure)
    }
  }

  /// Whether the compiler failed, but the build output contains none of its errors.
  package var isMissingErrors: Bool { errors.isEmpty && lines.contains("Failed frontend command:") }

  /// - Parameter root: The folder that paths are made relative to.
  package init(lines: [String], root: URL) {
    self.lines = lines
    var found: [Diagnostic] = []
    // The file and line number of the last source line that the compiler quoted.
    var current: SourcePosition?
    let parser = DiagnosticParser(root: root)
    // A pattern for trailing whitespace would take quadratic time on a long run of spaces.
    for line in lines.lazy.map(\.trimmingTrailingWhitespace) {
      if let headline = parser.parseHeadline(line) {
        current = headline.position
        if headline.kind == .note, !found.isEmpty {
          found[found.count - 1].notes.append(headline)
        } else {
          found.append(headline)
        }
      } else if let number = parser.quotedLineNumber(in: line) {
        current = current.map { SourcePosition(file: $0.file, line: number) }
      } else if let current, !found.isEmpty, let note = parser.parseInlineNote(line, at: current) {
        found[found.count - 1].notes.append(note)
      }
    }
    diagnostics = Self.unique(found)
  }

  /// Replaces the errors in the holder, which the learner has never seen, with what they mean.
  ///
  /// If the learner's files have errors too, those may be the cause, so only they are kept.
  func explainingHolder(of chapter: Chapter) -> BuildLog {
    var log: BuildLog = self
    log.diagnostics.removeAll(where: \.isInHolder)
    guard log.errors.isEmpty, let error = errors.first else { return log }
    log.diagnostics.append(
      Diagnostic(
        file: error.file, line: error.line, column: error.column, kind: .error,
        message: "'State' must be public, and conform to '\(chapter.contractName)'", notes: [error])
    )
    return log
  }

  /// Merges duplicates. SwiftPM reports most errors twice: for the interface and for the code.
  private static func unique(_ found: [Diagnostic]) -> [Diagnostic] {
    var indexes: [String: Int] = [:]
    var unique: [Diagnostic] = []
    var notes: [String: Set<Diagnostic>] = [:]
    for diagnostic in found {
      let headline = diagnostic.headline
      defer { notes[headline, default: []].formUnion(diagnostic.notes) }
      if let index = indexes[headline] {
        unique[index].notes += diagnostic.notes.filter { notes[headline]?.contains($0) != true }
      } else {
        indexes[headline] = unique.count
        unique.append(diagnostic)
      }
    }
    return unique
  }
}

/// Parses single lines of a build's output.
///
/// Compiling a regular expression takes longer than matching a line, so the parser keeps them.
private struct DiagnosticParser {
  private let rootPrefix: String
  private let scannerHeadline =
    /(?s)(error|warning|note): (\/.+?\.swift:\d+:\d+):? (.*?)(?:: FixIt\(.*)?/
  private let headline =
    /(?s)(\/.+?|[^|]+?):(\d+):(\d+): (error|warning|note): (.*?)(?: \[#[-\w:]+\])?/
  private let quotedLine = /\s*(\d+) \|/
  private let inlineNote = /(?s)\s*\| (.*?)[|`]- note: (.*?)(?: \[#[-\w:]+\])?/

  init(root: URL) { rootPrefix = root.path.hasSuffix("/") ? root.path : root.path + "/" }

  func quotedLineNumber(in line: String) -> Int? {
    (try? quotedLine.prefixMatch(in: line)).flatMap { Int($0.1) }
  }

  /// Rewrites `error: FILE:5:1 message` as `FILE:5:1: error: message`.
  ///
  /// Swift Build uses the first form for the dependency scanner, which finds bad imports and some
  /// syntax errors before the compiler runs.
  private func inCompilerFormat(_ line: String) -> String {
    (try? scannerHeadline.wholeMatch(in: line)).map { "\($0.2): \($0.1): \($0.3)" } ?? line
  }

  /// Parses a diagnostic's first line, dropping any trailing diagnostic group.
  func parseHeadline(_ line: String) -> Diagnostic? {
    guard let match = try? headline.wholeMatch(in: inCompilerFormat(line)), let line = Int(match.2),
      let column = Int(match.3), let kind = Diagnostic.Kind(rawValue: String(match.4)),
      // A note can refer to the standard library, which has no file path.
      kind == .note || match.1.hasPrefix("/") || match.1.hasPrefix("Chapters/")
        || match.1 == SubmissionCompiler.holderFile
    else { return nil }
    let file = match.1.hasPrefix(rootPrefix) ? match.1.dropFirst(rootPrefix.count) : match.1
    return Diagnostic(
      file: String(file), line: line, column: column, kind: kind,
      message: withoutModuleName(match.5, in: file))
  }

  /// Removes the chapter's module from qualified names. A learner has never seen that name.
  private func withoutModuleName(_ message: Substring, in file: Substring) -> String {
    guard !file.hasPrefix("Sources/"), message.contains("Chapter") else { return String(message) }
    return String(message).replacing(ChapterProgram.pluginModule + ".", with: "")
      .replacing(/\bChapter\d\d\./.wordBoundaryKind(.simple), with: "")
  }

  func parseInlineNote(_ line: String, at position: SourcePosition) -> Diagnostic? {
    guard let match = try? inlineNote.wholeMatch(in: line) else { return nil }
    return Diagnostic(
      file: position.file, line: position.line, column: match.1.utf8.count + 1, kind: .note,
      message: withoutModuleName(match.2, in: position.file[...]))
  }
}
