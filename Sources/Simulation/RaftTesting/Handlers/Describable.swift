package import Contracts
internal import Platform
package import Raft
internal import Tracing

/// A value that can be shown concisely in a failure message.
package protocol Describable {
  var shortDescription: String { get }
  /// A description that includes the details `shortDescription` omits.
  var fullDescription: String { get }
  static var nilDescription: String { get }
}

extension Describable {
  package var fullDescription: String { shortDescription }
  package static var nilDescription: String { "none" }

  /// Returns `shortDescription`, without the fields that are always zero if servers have no log.
  package func description(hasLog: Bool) -> String {
    hasLog ? shortDescription : shortDescription.withoutEmptyLogFields
  }
}

extension String {
  /// The description of a message, without the fields that describe an empty log.
  var withoutEmptyLogFields: String {
    replacing(", lastLogIndex 0, lastLogTerm 0", with: "")
      .replacing(", prevLogIndex 0, prevLogTerm 0, entries [], leaderCommit 0", with: "")
  }
}

extension Describable where Self: CustomStringConvertible {
  package var shortDescription: String { description }
}

/// Describes two unequal values in enough detail to tell them apart.
func describeDifference(_ expected: any Describable, _ actual: any Describable) -> (String, String)
{
  let short = actual.shortDescription
  // Two logs with the same terms look identical until their commands are shown too.
  let similar = (expected as? [Log])?.first { $0.shortDescription == short } ?? expected
  guard similar.shortDescription == short else { return (expected.shortDescription, short) }
  guard let expected = similar as? Log, let actual = actual as? Log else {
    return (similar.fullDescription, actual.fullDescription)
  }
  return (expected.description(comparedWith: actual), actual.description(comparedWith: expected))
}

extension String: Describable {}
extension Bool: Describable {}
extension Int: Describable {}
extension Term: Describable {}
extension LogIndex: Describable {}
extension ServerID: Describable {}

extension Role: Describable {
  package var shortDescription: String { rawValue }
}

extension Optional: Describable where Wrapped: Describable {
  package var shortDescription: String { self?.shortDescription ?? Wrapped.nilDescription }
}

extension Set: Describable where Element == ServerID {
  package var shortDescription: String { isEmpty ? "none" : listed }
}

extension Dictionary: Describable where Key == ServerID, Value == LogIndex {
  package var shortDescription: String {
    isEmpty ? "none" : sorted { $0.key < $1.key }.map { "\($0): \($1)" }.joined(separator: ", ")
  }
}

extension ClosedRange: Describable where Bound: Describable {
  package var shortDescription: String {
    lowerBound == upperBound
      ? lowerBound.shortDescription
      : "\(lowerBound.shortDescription) to \(upperBound.shortDescription)"
  }
}

extension RecordedTimer.Effect: Describable {
  package var shortDescription: String { rawValue }
  package static var nilDescription: String { "unchanged" }
}

// MARK: - Servers and logs

extension ServerReport: Describable {
  package var shortDescription: String {
    fieldDescriptions(includingLog: usesLog).joined(separator: ", ")
  }

  func describeChanges(since before: ServerReport) -> String {
    let includesLog = usesLog || before.usesLog
    let oldFields = before.fieldDescriptions(includingLog: includesLog)
    let fields = fieldDescriptions(includingLog: includesLog)
    return fields.filter { !oldFields.contains($0) }.joined(separator: ", ")
  }

  /// Whether there's anything to say about the log. In chapter 3, there never is.
  private var usesLog: Bool { !log.isEmpty || commitIndex > 0 }

  private func fieldDescriptions(includingLog: Bool) -> [String] {
    var parts = [
      role.rawValue + (role == .candidate ? " with votes from " + votes.listed : ""),
      "term \(currentTerm)", "votedFor \(votedFor.shortDescription)",
    ]
    guard includingLog else { return parts }
    parts += ["log \(log.shortDescription)", "commitIndex \(commitIndex)"]
    if lastApplied != commitIndex { parts.append("lastApplied \(lastApplied)") }
    guard role == .leader, !nextIndex.isEmpty else { return parts }
    return parts + [
      "nextIndex \(nextIndex.shortDescription)", "matchIndex \(matchIndex.shortDescription)",
    ]
  }
}

extension Log: Describable {
  /// The term of each entry, as in the paper's figures.
  package var shortDescription: String { entries.shortDescription }
  package var fullDescription: String { entries.fullDescription }

  /// Returns `fullDescription`. If it hides the difference from `other`, adds the differing entry.
  package func description(comparedWith other: Log) -> String {
    guard fullDescription == other.fullDescription,
      let offset = Array(zip(entries, other.entries)).firstIndex(where: { $0 != $1 })
    else { return fullDescription }
    let entry = entries[offset].termAndCommand
    return "\(fullDescription), where entry \(baseIndex.number + offset + 1) is \(entry)"
  }
}

/// An array is shown as a list of acceptable alternatives.
extension Array: Describable where Element: Describable {
  package var shortDescription: String { map(\.shortDescription).unique.joined(separator: " or ") }
}

extension LogEntry {
  fileprivate var termAndCommand: String { "\(term):\(command.text.abbreviated)" }
}

extension [LogEntry] {
  /// The entries' terms. The limit is high enough to show the logs of Figure 7 in full.
  package var shortDescription: String { describe(maxCount: 24) { "\($0.term)" } }
  /// The terms and commands, as in `[1:a 2:b]`.
  package var fullDescription: String { describe(maxCount: 6, \.termAndCommand) }

  /// Like `fullDescription`, but shows a key-value operation as a call, and not as it's encoded.
  package var operationsDescription: String {
    describe(maxCount: 6) { entry in
      KeyValue.Operation(entry.command).map { "\(entry.term):\($0.shortDescription)" }
        ?? entry.termAndCommand
    }
  }

  private func describe(maxCount: Int, _ entry: (LogEntry) -> String) -> String {
    let isShort = count <= maxCount
    let parts = isShort ? map(entry) : prefix(3).map(entry) + ["…"] + suffix(1).map(entry)
    // Spaces alone wouldn't show where a command such as `put x 1` ends.
    let list = parts.joined(separator: parts.contains { $0.contains(" ") } ? ", " : " ")
    return isShort ? "[\(list)]" : "[\(list)] (\(count) entries)"
  }
}

// MARK: - Messages

extension AnyMessage: Describable {
  /// A description that includes the command of each entry.
  package var shortDescription: String { (base as? any Describable)?.fullDescription ?? "\(base)" }
}

extension RequestVote: Describable {
  package var shortDescription: String {
    "RequestVote(term \(term), candidate \(candidateID), lastLogIndex \(lastLogIndex), "
      + "lastLogTerm \(lastLogTerm))"
  }
}

extension RequestVote.Reply: Describable {
  package var shortDescription: String { "voteGranted \(voteGranted), term \(term)" }
}

extension PreVote: Describable {
  package var shortDescription: String {
    "PreVote(term \(term), candidate \(candidateID), lastLogIndex \(lastLogIndex), "
      + "lastLogTerm \(lastLogTerm))"
  }
}

extension PreVote.Reply: Describable {
  package var shortDescription: String { "voteGranted \(voteGranted), term \(term)" }
}

extension InstallSnapshot: Describable {
  package var shortDescription: String {
    "InstallSnapshot(term \(term), leader \(leaderID), through \(snapshot.lastIncludedIndex))"
  }
}

extension AppendEntries: Describable {
  package var shortDescription: String { describe(entries: entries.shortDescription) }
  package var fullDescription: String { describe(entries: entries.fullDescription) }

  private func describe(entries: String) -> String {
    "AppendEntries(term \(term), leader \(leaderID), prevLogIndex \(prevLogIndex), "
      + "prevLogTerm \(prevLogTerm), entries \(entries), leaderCommit \(leaderCommit))"
  }
}

extension AppendEntries.Reply: Describable {
  package var shortDescription: String {
    "success \(success), term \(term)"
      + (conflict.map { ", conflict (\($0.shortDescription))" } ?? "")
  }
}

extension ReadIndex: Describable {
  package var shortDescription: String { "ReadIndex(term \(term), reader \(followerID))" }
}

extension ReadIndex.Reply: Describable {
  package var shortDescription: String { "index \(index.shortDescription), term \(term)" }
}

extension ProposalResult: Describable {
  package var shortDescription: String {
    switch self {
    case .accepted(let index, let term): "accepted at index \(index), term \(term)"
    case .refused(let leader): "refused, leader \(leader.shortDescription)"
    }
  }
}
