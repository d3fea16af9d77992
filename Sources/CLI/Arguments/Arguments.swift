internal import Curriculum
package import Grading

/// The words after a command, sorted into places, flags and values.
package struct Arguments: Hashable {
  private let command: String
  package private(set) var positionals: [String] = []
  private(set) var flags: Set<String> = []
  package private(set) var values: [String: String] = [:]

  /// - Throws: `UsageError` for an option that the command does not have, a value that is missing,
  ///   or a word too many.
  init(_ words: [String], for command: Subcommand) throws {
    self.command = command.name
    var rest = words[...]
    while let word = rest.popFirst() {
      guard word.hasPrefix("-"), word != "-" else {
        self.positionals.append(word)
        continue
      }
      let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
      guard let option = command.options.first(where: { $0.name == parts[0] }) else {
        let name = command.name.isEmpty ? "The board" : "'\(command.name)'"
        let hint = parts[0].suggestion(among: command.options.map(\.name) + ["--help"])
        throw UsageError("\(name) has no option '\(parts[0])'.\(hint)")
      }
      guard option.takesValue else {
        guard parts.count == 1 else { throw UsageError("\(option.name) takes no value.") }
        flags.insert(option.name)
        continue
      }
      guard let value = parts.count == 2 ? parts[1] : rest.popFirst() else {
        throw UsageError("\(option.name) needs a value: \(option.term).")
      }
      values[option.name] = value
    }
    if self.positionals.count > command.maxPositionals {
      throw UsageError("'\(self.positionals[command.maxPositionals])' is one word too many.")
    }
  }

  package func has(_ option: String) -> Bool { flags.contains(option) || values[option] != nil }

  /// Whose code is meant.
  package var gradingTarget: GradingTarget { has("--solution") ? .solution : .learner }

  /// The whole number that stands after `option`.
  package func integer(_ option: String, in range: ClosedRange<Int>) throws -> Int? {
    guard let text = values[option] else { return nil }
    guard let number = Int(text), range.contains(number) else {
      let most = range.upperBound == .max ? "" : " to \(range.upperBound)"
      throw UsageError(
        "\(option) takes a whole number from \(range.lowerBound)\(most), and '\(text)' is none.")
    }
    return number
  }

  /// The seed of a run.
  package func seed() throws -> UInt64? {
    guard let text = values["--seed"] else { return nil }
    guard let seed = UInt64(text) else {
      throw UsageError("--seed takes a whole number from 0, and '\(text)' is none.")
    }
    return seed
  }

  /// The chapter or step that the first word names.
  package func selection(among chapters: [Chapter] = Curriculum.chapters) throws -> ChapterSelection
  {
    guard let word = positionals.first else {
      throw UsageError("'\(command)' needs a chapter, such as 1, or a step, such as 1.3.")
    }
    return try ChapterSelection(word, among: chapters)
  }

  /// The chapter that the first word names; a step is not enough.
  package func chapter() throws -> Chapter {
    guard let word = positionals.first else {
      throw UsageError("'\(command)' needs a chapter, such as 1.")
    }
    let target = try ChapterSelection(word)
    guard target.step == nil else {
      throw UsageError("'\(command)' takes a whole chapter: \(target.chapter.number), not \(word).")
    }
    return target.chapter
  }

  /// The chapter whose servers are meant, one of these.
  package func chapter(among chapters: [Chapter]) throws -> Chapter {
    let word = values["--chapter"] ?? "\(Chapter.defaultNumber)"
    if let chapter = chapters.first(where: { "\($0.number)" == word }) { return chapter }
    throw UsageError("--chapter takes \(chapters.choiceDescription), and not '\(word)'.")
  }
}

/// A chapter, or one step of it.
package struct ChapterSelection: Hashable {
  package let chapter: Chapter
  package let step: Step?

  /// As it is typed: "1" or "1.3".
  var number: String { step?.number ?? "\(chapter.number)" }

  /// Reads "1" and "1.3".
  ///
  /// - Throws: `UsageError` where there is no such chapter or step.
  init(_ word: String, among chapters: [Chapter] = Curriculum.chapters) throws {
    let parts = word.split(separator: ".", omittingEmptySubsequences: false)
    let numbers = parts.compactMap { Int($0) }
    guard numbers.count == parts.count, (1...2).contains(parts.count) else {
      throw UsageError("'\(word)' is neither a chapter, such as 1, nor a step, such as 1.3.")
    }
    guard let chapter = chapters.first(where: { $0.number == numbers[0] }) else {
      let known = chapters.map { "\($0.number) \($0.title)" }.joined(separator: ", ")
      throw UsageError("There is no chapter \(numbers[0]). Chapters: \(known).")
    }
    self.chapter = chapter
    guard numbers.count == 2 else {
      step = nil
      return
    }
    let number = "\(numbers[0]).\(numbers[1])"
    step = chapter.steps.first { $0.number == number }
    if step == nil, let first = chapter.steps.first, let last = chapter.steps.last {
      throw UsageError(
        "There is no step \(number). Chapter \(chapter.number) has the steps \(first.number) to "
          + "\(last.number).")
    }
  }
}

/// A command line that cannot be understood. Exit code 2.
package struct UsageError: Error, Hashable {
  let message: String

  package init(_ message: String) { self.message = message }
}
