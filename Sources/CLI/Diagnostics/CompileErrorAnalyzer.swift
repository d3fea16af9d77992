internal import Grading
internal import SwiftSource

/// An error of the compiler's, in its words or, where those mislead, in the workbook's.
struct CompileError: Hashable, Sendable {
  let position: SourcePosition
  let message: String
  /// Where the compiler points; nil where the words are the workbook's.
  var excerpt: SourceExcerpt?
  /// What the compiler means and what to write, where its own words do not say it.
  var explanation: String?
}

/// The errors of a failed build that are one chapter's, the one to begin with first.
///
/// Most are shown in the compiler's words, with an explanation where these do not say what to
/// write.
struct CompileErrorAnalyzer {
  let log: BuildLog
  let chapter: Chapter
  let context: CommandContext

  /// First what keeps the compiler from understanding a file, then what is declared in another way
  /// than the chapter asks for, then the others in the order of the lines. What the chapter asks
  /// for and the compiler does not find comes last: it may stand there, and not be understood.
  var errors: [CompileError] {
    let own = log.errors
      .filter { $0.file.hasPrefix("Chapters/\(chapter.folder)/") && !isConformanceError($0) }
      .sorted { ($0.file, $0.line) < ($1.file, $1.line) }
    let twice = own.compactMap(redeclarationError)
    let (syntax, others) = (own.filter(isSyntaxError), own.filter { !isSyntaxError($0) })
    func explained(_ errors: [Diagnostic]) -> [CompileError] {
      // Of several in a line, the one that can be explained.
      let all = errors.map { self.explained($0, among: own) }
      return all.filter { error in
        error.explanation != nil
          || !all.contains { $0.position == error.position && $0.explanation != nil }
      }
    }
    var seen: Set<SourcePosition> = []
    let found =
      twice + braceErrors(own) + explained(syntax) + mismatchedRequirements + explained(others)
      + missing
    // Of the compiler's own errors, one for each line: a call without `try await` gives two.
    return found.filter { error in
      error.excerpt == nil && error.explanation == nil || seen.insert(error.position).inserted
    }
  }

  // MARK: - In the compiler's words

  private func explained(_ error: Diagnostic, among all: [Diagnostic]) -> CompileError {
    let complaint = DiagnosticExplainer(error, among: all, chapter: chapter.number, context)
    return CompileError(
      position: error.position, message: "error: \(error.message)",
      excerpt: complaint.map { SourceExcerpt($0.line, column: error.column) },
      explanation: complaint?.explanation)
  }

  /// The text at a place; nothing where it cannot be read.
  func line(at place: SourcePosition) -> String {
    let lines = (try? context.read(place.file))?
      .split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    guard let lines, lines.indices.contains(place.line - 1) else { return "" }
    return String(lines[place.line - 1])
  }

  // MARK: - Files that cannot be understood

  /// Whether the compiler does not know where it is after an error.
  private func isSyntaxError(_ error: Diagnostic) -> Bool {
    [
      "expected ", "unterminated ", "consecutive statements",
      "found an unexpected second identifier", "C-style for",
    ].contains(where: error.message.hasPrefix)
  }

  /// A brace that is missing, or one too many, in one of the chapter's files.
  private func braceErrors(_ errors: [Diagnostic]) -> [CompileError] {
    for (path, solution) in zip(chapter.paths, chapter.solutionPaths) {
      guard log.errors.contains(where: { $0.file == path }),
        let text = try? context.read(path),
        let reference = try? context.read(solution),
        let braces = BraceMismatch(in: text, comparedTo: reference)
      else { continue }
      let own = errors.filter { $0.file == path }
      // What the compiler does not understand in the same function may be the reason. Errors above
      // it are none: a build looks for types first, and loses its way at their first line.
      let reason = own.first { error in
        error.message.hasPrefix("unterminated ")
          || isSyntaxError(error) && (braces.functionLine..<braces.line).contains(error.line)
      }
      if let reason { return [explained(reason, among: errors)] }
      let place = SourcePosition(file: path, line: braces.line)
      let line = line(at: place)
      let indent = line.prefix(while: \.isWhitespace).utf8.count
      return [
        CompileError(
          position: place, message: braces.message, excerpt: SourceExcerpt(line, column: indent + 1)
        )
      ]
    }
    return []
  }

  // MARK: - Files that say the same

  /// Something that two files of the folder declare: one of them may be a copy.
  private func redeclarationError(_ error: Diagnostic) -> CompileError? {
    guard let name = error.message.firstMatch(of: /invalid redeclaration of '(\w+)/)?.1 else {
      return nil
    }
    let places = context.swiftFiles(in: "Chapters/\(chapter.folder)").compactMap { path in
      (try? context.read(path))?.line(declaring: String(name)).map {
        SourcePosition(file: path, line: $0)
      }
    }
    guard places.count > 1, let copy = places.first(where: { !chapter.paths.contains($0.file) }),
      let first = places.first(where: { chapter.paths.contains($0.file) })
    else { return nil }
    let files = [copy, first].map { $0.file.split(separator: "/").last.map(String.init) ?? "" }
    return CompileError(
      position: copy,
      message: "`\(name)` is declared here, and in \(files[1]) as well. Swift takes every .swift "
        + "file of this folder. If \(files[0]) is a copy, move it to another folder.")
  }
}

extension String {
  /// The line (from 1) on which something of this name is declared.
  func line(declaring name: String) -> Int? {
    let tokens = SourceFile(self).tokens
    return zip(tokens, tokens.dropFirst()).first {
      ["struct", "actor", "class", "enum", "func", "var", "let"].contains($0.text)
        && $1.text == name
    }?.1.line
  }
}
