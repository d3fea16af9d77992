internal import Platform
package import Raft

/// A client's write. It's named by a letter, so that it isn't mistaken for an index or a term.
package struct PuzzleWrite: Hashable, Sendable, CustomStringConvertible {
  package let letter: Character

  /// - Parameter position: The number of writes before this one.
  init(position: Int) {
    let letters = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZ")
    letter = letters[position % letters.count]
  }

  /// Returns the write that one of a model server's entries holds.
  package init(in entry: LogEntry) { letter = entry.command.text.last ?? "?" }

  var command: Command { Command("put x \(letter)") }

  package var description: String { "write \(letter)" }
}

extension [LogEntry] {
  /// Such as "write A", or "writes A and B".
  var writeNames: String {
    let letters: [String] = map { String(PuzzleWrite(in: $0).letter) }
    return (count == 1 ? "write " : "writes ") + letters.joined(conjunction: "and")
  }
}
