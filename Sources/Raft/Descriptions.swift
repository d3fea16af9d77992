// What `print` shows. Swift's default uses reflection, which is slow and lists every entry or byte.

// MARK: - Messages

extension RequestVote: BuiltInDescribable {
  public var builtInDescription: String {
    "RequestVote(term: \(term), candidateID: \(candidateID), lastLogIndex: \(lastLogIndex), "
      + "lastLogTerm: \(lastLogTerm))"
  }
}

extension RequestVote.Reply: BuiltInDescribable {
  public var builtInDescription: String { "Reply(term: \(term), voteGranted: \(voteGranted))" }
}

extension PreVote: BuiltInDescribable {
  public var builtInDescription: String {
    "PreVote(term: \(term), candidateID: \(candidateID), lastLogIndex: \(lastLogIndex), "
      + "lastLogTerm: \(lastLogTerm))"
  }
}

extension PreVote.Reply: BuiltInDescribable {
  public var builtInDescription: String { "Reply(term: \(term), voteGranted: \(voteGranted))" }
}

extension AppendEntries: BuiltInDescribable {
  public var builtInDescription: String {
    "AppendEntries(term: \(term), leaderID: \(leaderID), prevLogIndex: \(prevLogIndex), "
      + "prevLogTerm: \(prevLogTerm), entries: \(entries.compactDescription), "
      + "leaderCommit: \(leaderCommit))"
  }
}

extension AppendEntries.Reply: BuiltInDescribable {
  public var builtInDescription: String {
    "Reply(term: \(term), success: \(success), conflict: \(conflict?.builtInDescription ?? "nil"))"
  }
}

extension AppendEntries.ConflictHint: BuiltInDescribable {
  public var builtInDescription: String {
    "ConflictHint(term: \(term?.description ?? "nil"), firstIndex: \(firstIndex))"
  }
}

extension ReadIndex: BuiltInDescribable {
  public var builtInDescription: String { "ReadIndex(term: \(term), followerID: \(followerID))" }
}

extension ReadIndex.Reply: BuiltInDescribable {
  public var builtInDescription: String {
    "Reply(term: \(term), index: \(index?.description ?? "nil"))"
  }
}

extension InstallSnapshot: BuiltInDescribable {
  public var builtInDescription: String {
    "InstallSnapshot(term: \(term), leaderID: \(leaderID), snapshot: \(snapshot))"
  }
}

extension InstallSnapshot.Reply: BuiltInDescribable {
  public var builtInDescription: String { "Reply(term: \(term))" }
}

// MARK: - State

extension LogEntry: BuiltInDescribable {
  public var builtInDescription: String {
    "LogEntry(term: \(term), command: \(command.compactDescription))"
  }
}

extension Log.Difference: BuiltInDescribable {
  public var builtInDescription: String {
    "Difference(lastCommonIndex: \(lastCommonIndex), appended: \(appended.compactDescription))"
  }
}

extension Snapshot: BuiltInDescribable {
  public var builtInDescription: String {
    "Snapshot(lastIncludedIndex: \(lastIncludedIndex), lastIncludedTerm: \(lastIncludedTerm), "
      + "configuration: \(configuration), data: \(data.count) bytes)"
  }
}

extension PersistentState: BuiltInDescribable {
  public var builtInDescription: String {
    "PersistentState(currentTerm: \(currentTerm), votedFor: \(votedFor?.description ?? "nil"), "
      + "log: \(log), snapshot: \(snapshot?.builtInDescription ?? "nil"))"
  }
}

// MARK: - Abbreviating

extension Command {
  private static let maxPrintedLength: Int = 60

  /// The text, or the start and the size of a long one.
  package var compactDescription: String {
    guard text.utf8.count > Self.maxPrintedLength else { return text }
    let start = Substring(text.unicodeScalars.prefix(Self.maxPrintedLength))
    return start.endIndex == text.endIndex ? text : "\(start)… (\(text.utf8.count) bytes)"
  }
}

extension [LogEntry] {
  package var compactDescription: String { LogEntry.list(count: count) { self[$0] } }
}

extension LogEntry {
  /// Enough for the longest log in the paper's Figure 7.
  private static let maxPrintedCount: Int = 12

  /// Lists entries as `[1:a 2:b]`. Of a long list, it reads only the ones at either end.
  static func list(count: Int, entryAt: (_ offset: Int) -> LogEntry) -> String {
    func describe(_ offsets: Range<Int>) -> String {
      offsets.map(entryAt).map { "\($0.term):\($0.command.compactDescription)" }
        .joined(separator: " ")
    }
    guard count > maxPrintedCount else { return "[\(describe(0..<count))]" }
    return "[\(describe(0..<2)) … \(describe(count - 2..<count))] (\(count) entries)"
  }
}
