package import Contracts
package import Raft

extension AppendEntries.ConflictHint {
  package var shortDescription: String {
    term.map { "term \($0), firstIndex \(firstIndex)" } ?? "no entry, firstIndex \(firstIndex)"
  }
}

extension CommittedEntry {
  package var shortDescription: String { "\(index)/\(term) \(command.text.abbreviated)" }
}

extension Contracts.Outcome {
  package var shortDescription: String {
    switch self {
    case .applied(let answer): "applied: \(answer.shortDescription)"
    case .refused(let leader): "refused, leader \(leader.map { "\($0)" } ?? "unknown")"
    case .unknown: "unknown"
    }
  }
}

extension KeyValue.Response {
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
  var quoted: String { "\"\(abbreviated)\"" }

  /// The string shortened to fit on a line. Control characters are escaped, because a terminal
  /// would hide or interpret them.
  package var abbreviated: String {
    let size = utf8.count
    let start = String(size > 32 ? prefix(12) : self[...])
    let shown = start.debugDescription.dropFirst().dropLast()
    return size > 32 ? "\(shown)… (\(size) bytes)" : String(shown)
  }
}

extension Array {
  /// Returns the elements on one line, omitting the middle of a long array.
  package func abbreviated(as describe: (Element) -> String) -> String {
    let parts = map(describe)
    if count > 1, Set(parts).count == 1 { return "\(parts[0]) (\(count) times)" }
    guard count > 6 else { return parts.joined(separator: ", ") }
    return "\(parts.prefix(3).joined(separator: ", ")), …, \(parts[count - 1]) (\(count) in all)"
  }
}

extension [CommittedEntry] {
  package var abbreviated: String { isEmpty ? "nothing" : abbreviated(as: \.shortDescription) }
}

extension Command {
  /// The command in quotation marks, or its size if it's long.
  package var quoted: String {
    let size = text.utf8.count
    return size > 40 ? "a command of \(size) bytes" : String(reflecting: text)
  }

  /// The key-value operation that the command encodes, or `quoted` if it isn't one.
  package var operationDescription: String {
    KeyValue.Operation(self)?.shortDescription ?? quoted
  }
}
