internal import Lab

/// What a chapter asks of `State`, and does not find.
///
/// The workbook has its own words for it: the compiler points at the type, and at a file that the
/// learner does not know.
extension CompileErrors {
  /// The functions that are there, and are not declared as they should be.
  var misdeclared: [CompileError] {
    inOrder(
      asked.flatMap { error in
        requirements(of: error).flatMap { requirement in
          candidates(for: requirement, in: error).map {
            CompileError(
              place: $0.place, sentence: Self.sentence(for: $0.message, wanted: requirement))
          }
        }
      })
  }

  /// What is not there.
  var missing: [CompileError] {
    let functions = asked.flatMap { error in
      let requirements = requirements(of: error)
      return requirements.isEmpty
        ? [CompileError(place: error.place, sentence: "error: \(error.message)")]
        : requirements.filter { candidates(for: $0, in: error).isEmpty }
          .map { CompileError(place: error.place, sentence: missing($0)) }
    }
    let type = CompileError(place: Place(file: chapter.statePath, line: 1), sentence: declaration)
    return inOrder(functions + (log.errors.contains(where: isAboutTheType) ? [type] : []))
  }

  private func inOrder(_ errors: [CompileError]) -> [CompileError] {
    errors.unique.sorted { ($0.place.file, $0.place.line) < ($1.place.file, $1.place.line) }
  }

  /// The errors of this kind. The same may come again without a requirement, beside one that names
  /// it.
  private var asked: [Diagnostic] {
    let all = log.errors.filter(breaksContract)
    return all.filter { error in
      !requirements(of: error).isEmpty
        || !all.contains { $0.message == error.message && !requirements(of: $0).isEmpty }
    }
  }

  func breaksContract(_ error: Diagnostic) -> Bool {
    error.file.hasPrefix("Chapters/\(chapter.folder)/")
      && error.message.contains("type 'State' does not conform to protocol")
  }

  /// The runner looks for `Chapter01.State` and does not find it, or not as it should be.
  private func isAboutTheType(_ error: Diagnostic) -> Bool {
    guard error.file.hasPrefix("Sources/Curriculum/") else { return false }
    let module = "Chapter" + chapter.folder.prefix(2)
    return error.message.contains(module)
      || (error.message.contains("State") && line(at: error.place).contains("\(module).State"))
  }

  private var declaration: String {
    let line = (try? surroundings.read(chapter.solutionPath))?.split(separator: "\n")
      .first { $0.hasPrefix("public ") && $0.contains(" State: ") }
    let wanted = line.map { $0.prefix { $0 != "{" } }.map(String.init) ?? "public actor State"
    return "The file must declare `\(wanted.trimmed)`: that is where the graders look."
  }

  private func missing(_ name: String) -> String {
    "\(name) is missing, which chapter \(chapter.number) asks for. "
      + "`\(Subcommand.line("diff \(chapter.number)"))` shows how it begins."
  }

  private static func sentence(for note: String, wanted: String) -> String {
    if note.contains("is 'async', but protocol requirement is not") {
      return "\(wanted) is declared `async` here. It is a rule, and a rule has no async: nothing "
        + "may happen between its first line and its last."
    }
    if note.contains("throws, but protocol does not allow it") {
      return "\(wanted) is declared `throws` here. It always has an answer: take the word away."
    }
    if let type = note.firstMatch(of: /non-matching type '(.*)'/) {
      return "\(wanted) is not declared as the chapter asks. Its type is \(type.1)."
    }
    return "\(wanted) is not declared as the chapter asks: \(note)."
  }

  /// The notes on functions that might have been meant for a requirement. Each says why it is not.
  private func candidates(for requirement: String, in error: Diagnostic) -> [Diagnostic] {
    error.notes.filter { note in
      guard note.message.hasPrefix("candidate "), note.file.hasPrefix("Chapters/"),
        let name = line(at: note.place).firstMatch(of: /(?:func|var|let|init)\s*(\w*)/)?.1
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
