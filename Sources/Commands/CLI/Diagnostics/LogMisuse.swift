/// Something that an array can do, and that `Log` does in another way.
enum LogMisuse {
  case count
  case emptinessTest
  case firstEntry
  case lastEntry
  case missingEntry
  case integerIndex
  case slice
  case iteration
  case appending
  case appendingAnotherType
  case editing
  case conversionFromArray

  /// The members of Swift's arrays, and of other languages' lists, that `Log` doesn't have.
  private static let members: [LogMisuse: Set<String>] = [
    .count: ["count", "endIndex", "len", "length", "size"],
    .emptinessTest: ["empty"],
    .firstEntry: ["first", "startIndex"],
    .lastEntry: ["last"],
    .integerIndex: ["at", "get"],
    .slice: ["dropFirst", "slice"],
    .iteration: [
      "allSatisfy", "compactMap", "contains", "enumerated", "filter", "find", "firstIndex",
      "flatMap", "forEach", "index", "indexOf", "indices", "lazy", "map", "max", "min", "reduce",
      "reversed", "sorted",
    ],
    .appending: ["add", "appending", "extend", "push"],
    .editing: [
      "clear", "dropLast", "insert", "pop", "popLast", "prefix", "remove", "removeAll",
      "removeFirst", "removeLast", "removeSubrange", "replaceSubrange", "splice",
    ],
  ]

  /// Returns nil if an array has no such member either.
  init?(member: String) {
    guard let match = Self.members.first(where: { $0.value.contains(member) }) else { return nil }
    self = match.key
  }

  /// Returns advice that names the members to use.
  func advice(inChapter chapter: Int) -> String {
    let sentences: [String?] = [
      "`log` isn't an array.", remedy, note(inChapter: chapter),
      "Step 4.1 shows how to use it.",
    ]
    return sentences.compactMap(\.self).joined(separator: " ")
  }

  private var remedy: String {
    switch self {
    case .count: "Its indexes start at 1, and the last one is `log.lastIndex`."
    case .emptinessTest: "To test whether it has no entries, write `log.isEmpty`."
    case .firstEntry: "Its indexes start at 1, so the first entry is `log[1]`."
    case .lastEntry: "Its last entry is `log[log.lastIndex]`, whose term is `log.lastTerm`."
    case .missingEntry:
      "`log[index]` is nil if there's no such entry, so unwrap it with `if let` or `guard let`. "
        + "For a term, write `log.term(at: index)`, which also works at index 0."
    case .integerIndex:
      "Its indexes start at 1, and `log[index]` takes a `LogIndex`. Count from one that you have, "
        + "such as `log.lastIndex`, or convert a number with `LogIndex(…)`."
    case .slice: "For the entries that fit in one message, write `log.batch(from: index)`."
    case .iteration:
      "Use a `while` loop over its indexes, which end at `log.lastIndex`, and read `log[index]` or "
        + "`log.term(at: index)`."
    case .appending:
      "Add an entry with `log.append(entry)`, or several with `log.append(contentsOf: entries)`."
    case .appendingAnotherType:
      "It holds only entries, so write `log.append(LogEntry(term: currentTerm, command: command))`."
    case .editing:
      "Remove entries with `log.truncate(after: index)`, and add one with `log.append(entry)`."
    case .conversionFromArray: "Create one from an array with `Log(entries)`."
    }
  }

  /// What else matters once the log is written to disk (chapter 5) and compacted (chapter 9).
  private func note(inChapter chapter: Int) -> String? {
    switch (self, chapter) {
    case (.slice, 5...): "For all of them from there on, write `log.suffix(from: index)`."
    case (.count, 9...), (.firstEntry, 9...), (.iteration, 9...):
      "After a snapshot, it has only the entries that follow `log.baseIndex`."
    case (.missingEntry, 9...): "After a snapshot, it works at `log.baseIndex` instead."
    case (.editing, 9...), (.conversionFromArray, 9...):
      "The log that follows a snapshot is `log.compacted(through: index, term: term)`."
    default: nil
    }
  }
}
