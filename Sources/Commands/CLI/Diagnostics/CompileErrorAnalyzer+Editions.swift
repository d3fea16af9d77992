internal import Feedback
internal import Grading

/// Errors that are caused by an earlier release's names or files, or by the code that supports
/// them.
extension CompileErrorAnalyzer {
  /// Returns the errors with advice about editions, and with those in compatibility files last.
  func accountingForEditions(_ errors: [CompileError]) -> [CompileError] {
    let names = LegacyNames(chapter, context: context)
    var own = errors.filter { !$0.position.file.isCompatibilityFile }
    var conflicts = errors.filter(\.position.file.isCompatibilityFile)
    for index in own.indices { explainEdition(of: &own[index], names: names) }
    for index in conflicts.indices { explainConflict(&conflicts[index], isLegacy: names != nil) }
    return own + conflicts
  }

  /// Blames a Given.swift whose store predates chapter 7's sessions, or else gives the old name if
  /// the compiler's message quotes a current one.
  private func explainEdition(of error: inout CompileError, names: LegacyNames?) {
    let path = "Chapters/\(chapter.folder)/Given.swift"
    let quoted = error.message.matches(of: /(?:find|member) '(\w+)/).map(\.1)
    if ["'machine'", "'size'"].contains(where: error.message.contains),
      (try? context.read(path))?.contains("AtMostOnce") == false
    {
      error.explanation =
        "Your Given.swift is from release 0.2, whose store is too old for this code."
      error.fileToFix = path
      error.remedy = "copy Solutions/\(chapter.folder)/Given.swift over \(path)."
    } else if let names, let note = names.note(code: quoted.joined(separator: " ")) {
      error.explanation = "\(note) \(names.updateAdvice)"
    }
  }

  private func explainConflict(_ error: inout CompileError, isLegacy: Bool) {
    let path = error.position.file
    // A legacy `State` depends on Compatibility.swift, so it's the learner's code that must change.
    guard !isLegacy || path != chapter.compatibilityPath else { return }
    error.explanation =
      "Your design conflicts with \(path.fileName), which only supports answers and saved clusters "
      + "from earlier releases. Delete that file."
    error.fileToFix = path
    error.remedy = "delete \(path)."
  }
}
