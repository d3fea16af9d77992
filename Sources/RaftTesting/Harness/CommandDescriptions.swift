package import Contracts
package import Raft

extension AppendEntries.Conflict {
  package var shortDescription: String {
    term.map { "term \($0), from \(firstIndex) on" } ?? "no entry, from \(firstIndex) on"
  }
}

extension Commit {
  package var shortDescription: String { "\(index)/\(term) \(command.text.abbreviated)" }
}

extension Contracts.Outcome {
  package var shortDescription: String {
    switch self {
    case .applied(let answer): "applied: \(answer.shortDescription)"
    case .refused(let leader): "refused, leader \(leader.map { "\($0)" } ?? "not known")"
    case .unknown: "unknown"
    }
  }
}

extension KeyValue.Answer {
  package var shortDescription: String {
    switch self {
    case .done: "done"
    case .value(let value): value.map { "value \($0.quoted)" } ?? "no value"
    case .deleted(let hadValue): "deleted: \(hadValue)"
    case .swapped(let isSwapped): "swapped: \(isSwapped)"
    case .notUnderstood: "not understood"
    case .registered(let client): "registered as client \(client)"
    case .expired: "expired"
    }
  }
}

extension KeyValue.Operation {
  package var shortDescription: String {
    switch self {
    case .put(let key, let value): "put \(key.quoted) \(value.quoted)"
    case .get(let key): "get \(key.quoted)"
    case .delete(let key): "delete \(key.quoted)"
    case .compareAndSet(let key, let expected, let value):
      "compareAndSet \(key.quoted) from \(expected?.quoted ?? "nothing") to \(value.quoted)"
    }
  }
}

extension String {
  /// The text between quotes, the beginning of it where it is long.
  var quoted: String { "\"\(abbreviated)\"" }

  /// The text as it fits into a line: its beginning, and how much more there is. Control characters
  /// are written as in Swift, since a terminal would not show them, or would obey them.
  package var abbreviated: String {
    let size = utf8.count
    let start = String(size > 32 ? prefix(12) : self[...])
    let shown = start.debugDescription.dropFirst().dropLast()
    return size > 32 ? "\(shown)… (\(size) bytes)" : String(shown)
  }
}

extension Array {
  /// The elements in one line: the first and the last where they are many.
  package func abbreviated(as told: (Element) -> String) -> String {
    guard count > 6 else { return map(told).joined(separator: " ") }
    let first = prefix(3).map(told).joined(separator: " ")
    return "\(first) … \(told(self[count - 1])) (\(count) of them)"
  }
}

extension [Commit] {
  package var abbreviated: String { isEmpty ? "nothing" : abbreviated(as: \.shortDescription) }
}
