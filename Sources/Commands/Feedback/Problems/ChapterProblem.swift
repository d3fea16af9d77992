package import Grading
internal import Platform
package import SwiftSource

/// A reason why a chapter can't be graded.
package enum ChapterProblem: Error, Hashable, Sendable {
  /// The file at this path doesn't exist.
  case missing(String)
  /// Someone's work doesn't include the chapter, as the message says.
  case notSent(message: String)
  /// Someone's work has several answers to the chapter, which the message names.
  case ambiguous(message: String)
  /// State.swift is missing, but the file at this path declares `State`.
  case renamed(String)
  case empty(String)
  /// iCloud has replaced the file at this path with a placeholder.
  case notDownloaded(String)
  /// A file can't be read as text, for the reason that the message gives.
  case unreadable(message: String)
  case malformed(String, SourceProblem)
  case stray(StrayFile)
  case tooOld
  /// The errors, in the order in which to fix them. See `CompileDiagnoser`.
  case doesNotCompile([CompileError])
  /// The compiler works, but fails on this code without giving a position.
  case crashesCompiler(output: String, suspect: UnownedCapture? = nil)

  /// Returns any problem with the learner's files that can be found without building them.
  ///
  /// - Throws: `WorkbookError` if a file can't be read as text.
  package static func find(in chapter: Chapter, context: CommandContext) throws -> ChapterProblem? {
    if let problem = context.learnerWork?.problem(finding: chapter) { return problem }
    // Check this early, because restoring such a file would replace the learner's work in iCloud.
    for path in chapter.paths where !context.fileExists(path) {
      let placeholder = "Chapters/\(chapter.folder)/.\(path.fileName).icloud"
      if context.fileExists(placeholder) { return .notDownloaded(path) }
    }
    let otherPaths = context.addedFiles(in: chapter)
    if !context.fileExists(chapter.statePath) {
      for path in otherPaths where try context.read(path).line(declaring: "State") != nil {
        return .renamed(path)
      }
    }
    if Submission(chapter: chapter, context: context).isTooOld { return .tooOld }
    if let file = StrayFile.find(in: chapter, context: context) { return .stray(file) }
    // Read the added files too, because the compiler's error for a bad encoding is unhelpful.
    for path in otherPaths + chapter.paths {
      guard context.fileExists(path) else { return .missing(path) }
      let text = try context.read(path)
      if chapter.paths.contains(path), text.allSatisfy(\.isWhitespace) { return .empty(path) }
      // The compiler's errors help to explain unbalanced braces.
      if let problem = SourceProblem(in: text), problem != .unbalancedBraces {
        return .malformed(path, problem)
      }
    }
    return nil
  }

  /// Like `find`, but returns an unreadable file as a problem, so that other chapters can go on.
  package static func findIncludingUnreadable(in chapter: Chapter, context: CommandContext) -> Self?
  {
    do { return try find(in: chapter, context: context) } catch {
      return .unreadable(message: "\(error)")
    }
  }

  package func message(for chapter: Chapter, style: TextStyle = .plain) -> String {
    // A file's name can contain any character.
    rawMessage(for: chapter, style: style).escapingControlCharacters
  }

  private func rawMessage(for chapter: Chapter, style: TextStyle) -> String {
    let path: String = style.path(path(in: chapter))
    switch self {
    case .missing:
      return style.text("\(path) is missing.", suggesting: remedy(for: chapter, style: style))
    case .empty:
      return style.text("\(path) is empty.", suggesting: remedy(for: chapter, style: style))
    case .tooOld: return "\(path) can't be used, because \(Submission.tooOldReason)"
    case .renamed(let other):
      return "\(style.path(chapter.statePath)) is missing, but \(path) declares `State`. "
        + (Self.isInSubfolder(other) ? "Move that file back." : "Rename that file to State.swift.")
    case .notDownloaded:
      return "\(path) is in iCloud, but not on this computer. Download it in the Finder, and then "
        + "move the workbook to a folder that iCloud doesn't sync."
    case .notSent(let message), .ambiguous(let message), .unreadable(let message): return message
    case .malformed(_, .unbalancedBraces):
      return style.text(
        "The braces in \(path) are unbalanced, so its functions can't be located.",
        suggesting: Suggestion("check \(chapter.number)", "see the compiler's errors"))
    case .malformed(_, let problem):
      guard case .conflictMarker = problem else { return "\(problem.reason(in: path))." }
      let advice: String =
        style.isSomeoneElses
        ? "The file has two versions of some lines, between markers. Keep one, and delete the rest."
        : "Chapters/Updating.md explains how to undo a `git pull`."
      return "\(problem.reason(in: path)). \(advice)"
    case .stray(let file): return file.message(style: style)
    case .crashesCompiler(let output, let suspect):
      let detail: String = output.isEmpty ? "" : " It said: \(output)"
      let advice: String = suspect.map { " \($0.advice.escapingControlCharacters)" } ?? ""
      return "The compiler failed without naming a line in \(path).\(advice)\(detail)"
    case .doesNotCompile(let errors):
      let detail = errors.first.map { " \(style.location($0.position)): \($0.message)" } ?? ""
      let quotation: String = errors.first?.quotation(style: style).map { " \($0)" } ?? ""
      return "\(path) doesn't compile.\(detail)\(quotation)"
    }
  }

  /// The steps that write or revisit the function that holds the first compile error.
  package var steps: [Step] {
    if case .doesNotCompile(let errors) = self { errors.first?.steps ?? [] } else { [] }
  }

  package func path(in chapter: Chapter) -> String {
    switch self {
    case .missing(let path), .empty(let path), .renamed(let path), .notDownloaded(let path): path
    case .malformed(let path, _): path
    case .notSent, .ambiguous, .unreadable, .crashesCompiler: "Chapters/\(chapter.folder)"
    case .stray(let file): file.path
    case .tooOld: chapter.statePath
    case .doesNotCompile(let errors):
      errors.first.map { $0.fileToFix ?? $0.position.file } ?? chapter.statePath
    }
  }

  /// Returns a command that restores the file, or nil if it's someone else's.
  private func remedy(for chapter: Chapter, style: TextStyle) -> Suggestion? {
    guard !style.isSomeoneElses else { return nil }
    if path(in: chapter) == chapter.statePath {
      return Suggestion("reset \(chapter.number)", "restore the skeleton", running: .own)
    }
    return Suggestion("carry \(chapter.number)", "restore it", running: .own)
  }

  /// Returns advice on what to do next, with any command to run.
  package func nextSteps(for chapter: Chapter, style: TextStyle) -> [String] {
    let usualPath: String = path(in: chapter)
    let path: String = style.path(usualPath)
    let action: String
    switch self {
    case .missing, .empty, .notSent:
      if let remedy = remedy(for: chapter, style: style) {
        return style.advice("Next:", commands: [remedy])
      }
      action = "ask the learner for \(usualPath)."
    case .tooOld: action = "update \(path) with release 1.2.1."
    case .ambiguous: action = "choose one of the answers."
    case .renamed where Self.isInSubfolder(usualPath):
      action = "move \(path) to \(style.path(chapter.statePath))."
    case .renamed: action = "rename \(path.fileName) to State.swift."
    case .notDownloaded: action = "download \(path) from iCloud."
    case .unreadable: action = "make every Swift file in \(path) readable as UTF-8."
    case .stray(let file): action = file.remedy(style: style)
    case .malformed(_, .conflictMarker) where style.isSomeoneElses:
      action = "resolve the conflict in \(path)."
    case .malformed(_, .conflictMarker): action = "undo the pull, or resolve the conflict."
    case .doesNotCompile(let errors): action = errors.first?.remedy ?? "make \(path) compile."
    case .crashesCompiler(_, let suspect?):
      action = "delete `[unowned self]` at \(style.location(suspect.position))."
    case .crashesCompiler: action = "undo the last edit, or write it in another way."
    case .malformed: action = "make \(path) compile."
    }
    let sentence: String = "Next: \(action.escapingControlCharacters)"
    guard let step = steps.first else { return style.advice(sentence, commands: []) }
    guard steps.count > 1 else {
      return style.advice("\(sentence) The error is in \(step.heading).", workingOn: step.id)
    }
    let numbers: String = steps.map(\.number).joined(conjunction: "and")
    // Nobody should have to quit `watch` over a typo.
    return style.advice(
      "\(sentence) The error is in a function that steps \(numbers) share.",
      commands: style.watching == nil ? steps.hintsForSharedFunction : [])
  }

  private static func isInSubfolder(_ path: String) -> Bool { path.count { $0 == "/" } > 2 }

  /// A few words for a chapter's one-line summary.
  package var summary: String {
    switch self {
    case .missing(let path): "\(path.fileName) is missing"
    case .notSent: "wasn't sent"
    case .tooOld: "is from release 0.3 or earlier"
    case .ambiguous: "was sent more than once"
    case .renamed: "State.swift was renamed"
    case .empty(let path): "\(path.fileName) is empty"
    case .notDownloaded(let path): "\(path.fileName) isn't downloaded"
    case .unreadable: "a file can't be read"
    case .stray(let file):
      "\(String(file.path.split(separator: "/", maxSplits: 2)[2]).escapingControlCharacters) "
        + "breaks the build"
    case .malformed(_, .conflictMarker): "has a Git conflict"
    case .crashesCompiler: "crashes the compiler"
    case .doesNotCompile, .malformed: "doesn't compile"
    }
  }

  /// Returns the lines to show below the chapter's heading.
  ///
  /// Only the first line with compile errors is included, because fixing it often fixes the others.
  package func lines(for chapter: Chapter, style: TextStyle) -> [String] {
    guard case .doesNotCompile(let errors) = self, let error = errors.first else {
      return style.wrapped(message(for: chapter, style: style), indent: 2)
    }
    var lines = ["  \(style.failure("✗")) \(style.bold("doesn't compile"))"]
    lines += style.wrapped(
      "\(style.location(error.position)): \(error.message)".escapingControlCharacters, indent: 4)
    if let excerpt = error.excerpt {
      lines += excerpt.lines(width: style.width - 6).map { "      " + style.dim($0) }
    }
    if let explanation = error.explanation { lines += style.wrapped(explanation, indent: 4) }
    if let quotation = error.quotation(style: style) {
      lines += style.wrapped(quotation, indent: 4)
    }
    // A line of pasted prose has an error for every word, and the diagnosis explains them all.
    let shown: [String] = error.isCompilersOwn ? error.otherMessages : []
    if !shown.isEmpty { lines.append("    Also on this line:") }
    for message in shown {
      lines += style.wrapped(message.escapingControlCharacters, indent: 6, hanging: 8)
    }
    let count: Int = errors.map { 1 + $0.otherMessages.count }.reduce(0, +) - 1 - shown.count
    if count > 0 {
      let others: String = count == 1 ? "1 more error" : "\(count) more errors"
      lines += style.wrapped("… and \(others), which may be caused by this one.", indent: 4)
    }
    return lines
  }
}

extension TextStyle {
  /// Whether the code being described is in someone else's folder.
  package var isSomeoneElses: Bool { !actualPaths.isEmpty }
}
