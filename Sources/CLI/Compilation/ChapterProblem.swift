internal import Grading

/// Why a chapter cannot be graded.
enum ChapterProblem: Error, Hashable, Sendable {
  /// One of its files, by its path.
  case missing(String)
  /// State.swift is missing, and a file of another name has what belongs there.
  case renamed(String)
  case empty(String)
  case doesNotCompile([CompileError])

  /// Looks at the learner's files, before anything is built.
  static func find(in chapter: Chapter, of surroundings: CommandContext) throws -> ChapterProblem? {
    let others = surroundings.swiftFiles(in: "Chapters/\(chapter.folder)")
      .filter { !chapter.paths.contains($0) }
    if !surroundings.fileExists(chapter.statePath) {
      for path in others where try surroundings.read(path).line(declaring: "State") != nil {
        return .renamed(path)
      }
    }
    // The compiler reads them as well, and says little of a file that is no text.
    for path in others { _ = try surroundings.read(path) }
    for path in chapter.paths where !isAbsentFromEdition(path, in: chapter, of: surroundings) {
      guard surroundings.fileExists(path) else { return .missing(path) }
      if try surroundings.read(path).allSatisfy(\.isWhitespace) { return .empty(path) }
    }
    return nil
  }

  /// Whether the learner's files are from an edition that didn't have this file yet.
  ///
  /// Only a recent Given.swift refers to the recent files.
  private static func isAbsentFromEdition(
    _ path: String, in chapter: Chapter, of surroundings: CommandContext
  ) -> Bool {
    guard !surroundings.fileExists(path), let given = chapter.inheritedFiles.first,
      chapter.inheritedFiles.contains(where: {
        $0.isAddedAfterRelease && chapter.path(of: $0) == path
      })
    else { return false }
    return (try? surroundings.read(chapter.path(of: given)))?.contains("AtMostOnce") == false
  }

  /// One sentence.
  func message(for chapter: Chapter) -> String {
    switch self {
    case .missing(let path), .empty(let path):
      let state = self == .missing(path) ? "missing" : "empty"
      return "\(path) is \(state). `\(Subcommand.invocation(remedy(for: chapter)))` puts "
        + "\(path == chapter.statePath ? "the skeleton" : "it") there."
    case .renamed(let path):
      return "\(chapter.statePath) is missing, and \(path) declares `State`. Give that file its "
        + "name back."
    case .doesNotCompile(let errors):
      let place = errors.first.map { " \($0.position): \($0.message)" } ?? ""
      return "\(path(in: chapter)) does not compile.\(place)"
    }
  }

  /// The file that it is about.
  func path(in chapter: Chapter) -> String {
    switch self {
    case .missing(let path), .empty(let path), .renamed(let path): path
    case .doesNotCompile(let errors): errors.first?.position.file ?? chapter.statePath
    }
  }

  /// The command that brings a file back. It leaves the learner's State.swift alone if another file
  /// is missing.
  func remedy(for chapter: Chapter) -> String {
    "\(path(in: chapter) == chapter.statePath ? "reset" : "carry") \(chapter.number)"
  }

  /// What there is to say in a few words, for a chapter that gets one line.
  var summary: String {
    switch self {
    case .missing(let path): "\(path.split(separator: "/").last ?? "") is missing"
    case .renamed: "State.swift has another name"
    case .empty(let path): "\(path.split(separator: "/").last ?? "") is empty"
    case .doesNotCompile: "does not compile"
    }
  }

  /// What there is to say under the chapter's heading. Of many errors only the first is shown: the
  /// others often go away with it.
  func lines(for chapter: Chapter, style: TextStyle) -> [String] {
    guard case .doesNotCompile(let errors) = self, let error = errors.first else {
      return style.wrapped(message(for: chapter), indent: 2)
    }
    var lines = ["  \(style.failure("✗")) \(style.bold("does not compile"))"]
    lines += style.wrapped("\(error.position): \(error.message)", indent: 4)
    if let source = error.excerpt {
      lines += source.lines(width: style.width - 6).map { "      " + style.dim($0) }
    }
    if let meaning = error.explanation { lines += style.wrapped(meaning, indent: 4) }
    let rest = errors.count - 1
    if rest > 0 {
      lines += style.wrapped(
        "… and \(rest) more error\(rest == 1 ? "" : "s"), which may go away with this one.",
        indent: 4)
    }
    return lines
  }
}
