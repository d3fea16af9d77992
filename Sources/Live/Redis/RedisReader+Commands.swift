package import Contracts

/// A command of a client, as far as it has come.
struct UnfinishedCommand {
  var words: [[UInt8]] = []
  /// How many words are still to come, and how many bytes the next one has, once that is known.
  var missing = 0
  var length: Int?
  /// How many bytes the words have that have come.
  var size = 0
  /// How far the end of a line has been looked for.
  var searched = 0
}

extension RedisReader {
  /// How long a command may be that a person types.
  private static let mostOfInline = 64 << 10

  /// The words of the next command, or nil where its end has not come yet.
  ///
  /// A command is a list of words, or a line that a person types. Empty ones are none to Redis:
  /// `redis-cli --pipe` sends an empty line behind a file, in case the last one has no end.
  ///
  /// - Throws: where it is no command. What comes after that means nothing: close the connection.
  package mutating func nextCommand() throws(Malformed) -> [[UInt8]]? {
    while unfinished.missing > 0 || count > 0 {
      if unfinished.missing > 0 {
        guard let word = try nextWord() else { return nil }
        unfinished.words.append(word)
        unfinished.missing -= 1
        guard unfinished.missing == 0 else { continue }
        defer { unfinished = UnfinishedCommand() }
        return unfinished.words
      } else if bytes[start] == UInt8(ascii: "*") {
        guard let line = try nextLine() else { return nil }
        let words = try Self.number(line, "invalid multibulk length")
        guard words <= Self.mostOfItems else { throw Self.tooManyItems }
        unfinished.missing = max(0, words)
        unfinished.words.reserveCapacity(unfinished.missing)
      } else {
        guard let line = try nextInlineLine() else { return nil }
        let words = try Self.words(in: line)
        if !words.isEmpty { return words }
      }
    }
    return nil
  }

  private mutating func nextWord() throws(Malformed) -> [UInt8]? {
    if unfinished.length == nil {
      guard count > 0 else { return nil }
      guard bytes[start] == UInt8(ascii: "$") else {
        let other = Unicode.Scalar(bytes[start]).escaped(asASCII: true)
        throw Malformed("expected '$', got '\(other)'")
      }
      guard let line = try nextLine() else { return nil }
      let length = try Self.length(line)
      unfinished.size += length
      guard unfinished.size <= Self.most else { throw Self.tooLong }
      unfinished.length = length
    }
    var index = start
    guard let length = unfinished.length, let word = try content(at: &index, length) else {
      return nil
    }
    start = index
    unfinished.length = nil
    return word
  }

  /// What stands on the next line behind its first sign.
  private mutating func nextLine() throws(Malformed) -> ArraySlice<UInt8>? {
    var index = start
    guard let line = try line(at: &index) else { return nil }
    start = index
    return line.dropFirst()
  }

  /// The next line, where it may be typed by a person.
  private mutating func nextInlineLine() throws(Malformed) -> ArraySlice<UInt8>? {
    let most = min(bytes.count, start + Self.mostOfInline + 1)
    let searched = max(start, unfinished.searched)
    guard let end = bytes[searched..<most].firstIndex(of: 10) else {
      guard count <= Self.mostOfInline else { throw Malformed("too big inline request") }
      unfinished.searched = bytes.count
      return nil
    }
    defer { start = end + 1 }
    return bytes[start..<end]
  }
}
