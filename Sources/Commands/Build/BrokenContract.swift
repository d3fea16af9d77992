internal import Lab

/// What a chapter asks of `State`, and does not find.
///
/// The workbook has its own words for it: the compiler points at the type, and at a file that the
/// learner does not know.
struct BrokenContract {
  let log: BuildLog
  let chapter: Chapter
  let surroundings: Surroundings

  /// The functions that are there, and are not declared as they should be.
  var misdeclared: [CompileError] {
    unique(
      asked.flatMap { error in
        requirements(of: error).flatMap { requirement in
          candidates(for: requirement, in: error).map { candidate in
            CompileError(
              place: candidate.place,
              sentence: Self.sentence(about: candidate, wanted: requirement.name))
          }
        }
      })
  }

  /// What is not there.
  var missing: [CompileError] {
    let functions = asked.flatMap { error in
      let place = Place(file: error.file, line: error.line)
      let requirements = requirements(of: error)
      return requirements.isEmpty
        ? [CompileError(place: place, sentence: "error: \(error.message)")]
        : requirements.filter { candidates(for: $0, in: error).isEmpty }
          .map { CompileError(place: place, sentence: missing($0.name)) }
    }
    let type = CompileError(place: Place(file: chapter.statePath, line: 1), sentence: declaration)
    return unique(functions + (log.errors.contains(where: isAboutTheType) ? [type] : []))
  }

  private func unique(_ errors: [CompileError]) -> [CompileError] {
    var seen: Set<CompileError> = []
    return errors.filter { seen.insert($0).inserted }
      .sorted { ($0.place.file, $0.place.line) < ($1.place.file, $1.place.line) }
  }

  /// The errors of this kind. The same may come again without a requirement, beside one that names
  /// it.
  private var asked: [Diagnostic] {
    let all = log.errors.filter(covers)
    return all.filter { error in
      !requirements(of: error).isEmpty
        || !all.contains { $0.message == error.message && !requirements(of: $0).isEmpty }
    }
  }

  /// Whether an error is of this kind.
  func covers(_ error: Diagnostic) -> Bool {
    error.file.hasPrefix("Chapters/\(chapter.folder)/")
      && error.message.contains("type 'State' does not conform to protocol")
  }

  /// The runner looks for `Chapter01.State` and does not find it, or not as it should be.
  private func isAboutTheType(_ error: Diagnostic) -> Bool {
    guard error.file.hasPrefix("Sources/Curriculum/") else { return false }
    let module = "Chapter" + chapter.folder.prefix(2)
    return error.message.contains(module)
      || (error.message.contains("State") && line(of: error).contains("\(module).State"))
  }

  private func line(of diagnostic: Diagnostic) -> String {
    let lines = (try? surroundings.read(diagnostic.file))?
      .split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    guard let lines, lines.indices.contains(diagnostic.line - 1) else { return "" }
    return String(lines[diagnostic.line - 1])
  }

  private var declaration: String {
    let line = (try? surroundings.read(chapter.solutionPath))?.split(separator: "\n")
      .first { $0.hasPrefix("public ") && $0.contains(" State: ") }
    let wanted = line.map { $0.prefix { $0 != "{" } }.map(String.init) ?? "public actor State"
    let text = wanted.reversed().drop { $0 == " " }.reversed()
    return "The file must declare `\(String(text))`: that is where the graders look."
  }

  private func missing(_ name: String) -> String {
    "\(name) is missing, which chapter \(chapter.number) asks for. "
      + "`\(Subcommand.line("diff \(chapter.number)"))` shows how it begins."
  }

  private static func sentence(about candidate: Candidate, wanted: String) -> String {
    if candidate.note.contains("is 'async', but protocol requirement is not") {
      return "\(wanted) is declared `async` here. It is a rule, and a rule has no async: nothing "
        + "may happen between its first line and its last."
    }
    if candidate.note.contains("throws, but protocol does not allow it") {
      return "\(wanted) is declared `throws` here. It always has an answer: take the word away."
    }
    if let type = candidate.note.firstMatch(of: /non-matching type '(.*)'/) {
      return "\(wanted) is not declared as the chapter asks. Its type is \(type.1)."
    }
    return "\(wanted) is not declared as the chapter asks: \(candidate.note)."
  }

  /// A function that might have been meant for a requirement, and why it is not.
  private struct Candidate {
    let name: String
    let place: Place
    let note: String
  }

  private func candidates(
    for requirement: (name: String, base: String), in error: Diagnostic
  ) -> [Candidate] {
    error.notes.compactMap(candidate).filter { $0.name == requirement.base }
  }

  private func candidate(_ note: Diagnostic) -> Candidate? {
    guard note.message.hasPrefix("candidate "), note.file.hasPrefix("Chapters/"),
      let name = line(of: note).firstMatch(of: /(?:func|var|let|init)\s*(\w*)/)
    else { return nil }
    return Candidate(
      name: name.1.isEmpty ? "init" : String(name.1),
      place: Place(file: note.file, line: note.line), note: note.message)
  }

  /// The functions that the protocol requires, as the notes name them.
  private func requirements(of error: Diagnostic) -> [(name: String, base: String)] {
    var seen: Set<String> = []
    return error.notes.compactMap { note in
      note.message.firstMatch(of: /protocol requires (?:\w+ )+'([^']+)'/).map { String($0.1) }
    }.filter { seen.insert($0).inserted }
      .map { ($0, String($0.prefix { $0 != "(" })) }
  }
}
