internal import Platform

extension String {
  /// The programs, other than `swift`, that messages suggest running.
  private static let programs: Set<String> = [
    "cp", "docker", "git", "mkdir", "mv", "redis-cli", "sudo",
  ]

  /// The text split at spaces, except that each shell command stays in one piece.
  ///
  /// A command is either in quotes or backticks, or runs to the end of the text. A run of spaces
  /// gives empty pieces, so that it survives wrapping and columns stay aligned.
  var wordsAndCommands: [String] {
    var rest: ArraySlice<String> = split(separator: " ", omittingEmptySubsequences: false)
      .map(String.init)[...]
    var pieces: [String] = []
    while !rest.isEmpty {
      let length: Int = Self.commandLength(in: rest, startsText: pieces.isEmpty) ?? 1
      pieces.append(rest.prefix(length).joined(separator: " "))
      rest = rest.dropFirst(length)
    }
    return pieces
  }

  /// Returns the number of words in the command that the words start with, if there is one.
  private static func commandLength(in words: ArraySlice<String>, startsText: Bool) -> Int? {
    let word: Substring = (words.first ?? "").withoutANSICodes.drop { $0 == "(" }
    let quote: Character? = word.first.flatMap { $0 == "`" || $0 == "'" ? $0 : nil }
    let program: String = String(word.dropFirst(quote == nil ? 0 : 1))
    // The other programs' names can also be words of a sentence.
    let isCommand: Bool =
      program == "swift"
      ? quote != nil || words.dropFirst().first == "run"
      : program.hasPrefix("CHAPTER=") || programs.contains(program) && (startsText || quote != nil)
    guard isCommand else { return nil }
    guard let quote else { return words.count }
    return words.dropFirst().firstIndex { $0.contains(quote) }.map { $0 - words.startIndex + 1 }
  }
}
