internal import Feedback
internal import Grading
internal import Platform

/// Errors that are caused by an earlier release's names or files, or by the code that supports
/// them.
extension CompileErrorAnalyzer {
  /// Returns the errors with advice about editions, and with those in compatibility files last.
  func accountingForEditions(_ errors: [CompileError]) -> [CompileError] {
    let names = LegacyNames(chapter, context: context)
    let own = errors.filter { !$0.position.file.isCompatibilityFile }
    let conflicts = errors.filter(\.position.file.isCompatibilityFile)
    return own.map { explainingOldGiven($0) ?? explaining($0, with: names) }
      + conflicts.map { explainingConflict($0, isLegacy: names != nil) }
  }

  /// Gives the old name if the compiler's message quotes a current one.
  private func explaining(_ error: CompileError, with names: LegacyNames?) -> CompileError {
    let quoted = error.message.matches(of: /(?:find|member) '(\w+)/).map(\.1)
    guard let names, let note = names.note(code: quoted.joined(separator: " ")) else {
      return error
    }
    var error = error
    error.explanation = context.console.style.text(note, suggesting: names.updateSuggestion)
    return error
  }

  /// Explains an error that's due to a Given.swift whose store predates chapter 7's sessions.
  ///
  /// That store remembers only each client's last response. A compatibility file could fake its
  /// `machine`, but the snapshots would then claim to follow chapter 7's session rules.
  private func explainingOldGiven(_ error: CompileError) -> CompileError? {
    let path = "Chapters/\(chapter.folder)/Given.swift"
    guard ["'machine'", "'size'"].contains(where: error.message.contains),
      (try? context.read(path))?.contains("AtMostOnce") == false
    else { return nil }
    var error = error
    error.explanation =
      "Your Given.swift is from release 0.2, whose store is too old for this code."
    error.fileToFix = path
    error.remedy =
      "copy Solutions/\(chapter.folder)/Given.swift over \(context.console.style.path(path))."
    return error
  }

  private func explainingConflict(_ error: CompileError, isLegacy: Bool) -> CompileError {
    let path = error.position.file
    // A legacy `State` depends on Compatibility.swift, so it's the learner's code that must change.
    guard !isLegacy || path != chapter.compatibilityPath else { return error }
    var error = error
    error.explanation =
      "Your design conflicts with \(path.fileName), which only supports answers and saved clusters "
      + "from earlier releases. Delete that file."
    error.fileToFix = path
    error.remedy = "delete \(context.console.style.path(path))."
    return error
  }
}
