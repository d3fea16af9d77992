internal import Grading
internal import Platform

/// What a chapter asks of `State`, and does not find.
///
/// The workbook has its own words for it: the compiler points at the type, and at a file that the
/// learner does not know.
extension CompileErrorAnalyzer {
  /// The functions that are there, and are not declared as they should be.
  var mismatchedRequirements: [CompileError] {
    sortedByPosition(
      conformanceErrors.flatMap { error in
        requirements(of: error).flatMap { requirement in
          candidates(for: requirement, in: error).map {
            CompileError(
              position: $0.position,
              message: Self.message(for: $0.message, requirement: requirement))
          }
        }
      })
  }

  /// What is not there.
  var missing: [CompileError] {
    let functions = conformanceErrors.flatMap { error in
      let requirements = requirements(of: error)
      return requirements.isEmpty
        ? [CompileError(position: error.position, message: "error: \(error.message)")]
        : requirements.filter { candidates(for: $0, in: error).isEmpty }
          .map { CompileError(position: error.position, message: missingRequirementMessage($0)) }
    }
    let type = CompileError(
      position: SourcePosition(file: chapter.statePath, line: 1), message: missingStateMessage)
    return sortedByPosition(
      functions + (log.errors.contains(where: isStateTypeError) ? [type] : []))
  }

  private func sortedByPosition(_ errors: [CompileError]) -> [CompileError] {
    errors.unique.sorted {
      ($0.position.file, $0.position.line) < ($1.position.file, $1.position.line)
    }
  }

  /// The errors of this kind. The same may come again without a requirement, beside one that names
  /// it.
  private var conformanceErrors: [Diagnostic] {
    let all = log.errors.filter(isConformanceError)
    return all.filter { error in
      !requirements(of: error).isEmpty
        || !all.contains { $0.message == error.message && !requirements(of: $0).isEmpty }
    }
  }

  func isConformanceError(_ error: Diagnostic) -> Bool {
    error.file.hasPrefix("Chapters/\(chapter.folder)/")
      && error.message.contains("type 'State' does not conform to protocol")
  }

  /// The runner looks for `Chapter01.State` and does not find it, or not as it should be.
  private func isStateTypeError(_ error: Diagnostic) -> Bool {
    guard error.file.hasPrefix("Sources/Curriculum/") else { return false }
    let module = "Chapter" + chapter.folder.prefix(2)
    return error.message.contains(module)
      || (error.message.contains("State") && line(at: error.position).contains("\(module).State"))
  }

  private var missingStateMessage: String {
    let line = (try? context.read(chapter.solutionPath))?.split(separator: "\n")
      .first { $0.hasPrefix("public ") && $0.contains(" State: ") }
    let wanted = line.map { $0.prefix { $0 != "{" } }.map(String.init) ?? "public actor State"
    return "The file must declare `\(wanted.trimmed)`: that is where the graders look."
  }

  private func missingRequirementMessage(_ name: String) -> String {
    "\(name) is missing, which chapter \(chapter.number) asks for. "
      + "`\(Subcommand.invocation("diff \(chapter.number)"))` shows how it begins."
  }

  private static func message(for note: String, requirement: String) -> String {
    if note.contains("is 'async', but protocol requirement is not") {
      return
        "\(requirement) is declared `async` here. It is a rule, and a rule has no async: nothing "
        + "may happen between its first line and its last."
    }
    if note.contains("throws, but protocol does not allow it") {
      return
        "\(requirement) is declared `throws` here. It always has an answer: take the word away."
    }
    if let type = note.firstMatch(of: /non-matching type '(.*)'/) {
      return "\(requirement) is not declared as the chapter asks. Its type is \(type.1)."
    }
    return "\(requirement) is not declared as the chapter asks: \(note)."
  }

  /// The notes on functions that might have been meant for a requirement. Each says why it is not.
  private func candidates(for requirement: String, in error: Diagnostic) -> [Diagnostic] {
    error.notes.filter { note in
      guard note.message.hasPrefix("candidate "), note.file.hasPrefix("Chapters/"),
        let name = line(at: note.position).firstMatch(of: /(?:func|var|let|init)\s*(\w*)/)?.1
      else { return false }
      return (name.isEmpty ? "init" : name) == requirement.prefix { $0 != "(" }
    }
  }

  /// The functions that the protocol requires, as the notes name them.
  private func requirements(of error: Diagnostic) -> [String] {
    error.notes.compactMap { note in
      note.message.firstMatch(of: /protocol requires (?:\w+ )+'([^']+)'/).map { String($0.1) }
    }.unique
  }
}
