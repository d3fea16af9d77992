// What `print` shows. Swift's default uses reflection, which is slow and lists every entry or byte.
//
// These are debug descriptions, so that a learner can still add `CustomStringConvertible`, which
// `print` prefers.

// MARK: - Messages

extension RequestVote: CustomDebugStringConvertible {
  public var debugDescription: String {
    "RequestVote(term: \(term), candidateID: \(candidateID), lastLogIndex: \(lastLogIndex), "
      + "lastLogTerm: \(lastLogTerm))"
  }
}

extension RequestVote.Reply: CustomDebugStringConvertible {
  public var debugDescription: String { "Reply(term: \(term), voteGranted: \(voteGranted))" }
}

extension PreVote: CustomDebugStringConvertible {
  public var debugDescription: String {
    "PreVote(term: \(term), candidateID: \(candidateID), lastLogIndex: \(lastLogIndex), "
      + "lastLogTerm: \(lastLogTerm))"
  }
}

extension PreVote.Reply: CustomDebugStringConvertible {
  public var debugDescription: String { "Reply(term: \(term), voteGranted: \(voteGranted))" }
}

extension AppendEntries: CustomDebugStringConvertible {
  public var debugDescription: String {
    "AppendEntries(term: \(term), leaderID: \(leaderID), prevLogIndex: \(prevLogIndex), "
      + "prevLogTerm: \(prevLogTerm), entries: \(entries.compactDescription), "
      + "leaderCommit: \(leaderCommit))"
  }
}

extension AppendEntries.Reply: CustomDebugStringConvertible {
  public var debugDescription: String {
    "Reply(term: \(term), success: \(success), conflict: \(conflict?.debugDescription ?? "nil"))"
  }
}

extension AppendEntries.ConflictHint: CustomDebugStringConvertible {
  public var debugDescription: String {
    "ConflictHint(term: \(term?.description ?? "nil"), firstIndex: \(firstIndex))"
  }
}

extension ReadIndex: CustomDebugStringConvertible {
  public var debugDescription: String { "ReadIndex(term: \(term), followerID: \(followerID))" }
}

extension ReadIndex.Reply: CustomDebugStringConvertible {
  public var debugDescription: String {
    "Reply(term: \(term), index: \(index?.description ?? "nil"))"
  }
}

extension InstallSnapshot: CustomDebugStringConvertible {
  public var debugDescription: String {
    "InstallSnapshot(term: \(term), leaderID: \(leaderID), snapshot: \(snapshot))"
  }
}

extension InstallSnapshot.Reply: CustomDebugStringConvertible {
  public var debugDescription: String { "Reply(term: \(term))" }
}

// MARK: - State

extension LogEntry: CustomDebugStringConvertible {
  public var debugDescription: String {
    "LogEntry(term: \(term), command: \(command.compactDescription))"
  }
}

extension Log.Difference: CustomDebugStringConvertible {
  public var debugDescription: String {
    "Difference(lastCommonIndex: \(lastCommonIndex), appended: \(appended.compactDescription))"
  }
}

extension Snapshot: CustomDebugStringConvertible {
  public var debugDescription: String {
    "Snapshot(lastIncludedIndex: \(lastIncludedIndex), lastIncludedTerm: \(lastIncludedTerm), "
      + "configuration: \(configuration), data: \(data.count) bytes)"
  }
}

extension PersistentState: CustomDebugStringConvertible {
  public var debugDescription: String {
    "PersistentState(currentTerm: \(currentTerm), votedFor: \(votedFor?.description ?? "nil"), "
      + "log: \(log), snapshot: \(snapshot?.debugDescription ?? "nil"))"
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
