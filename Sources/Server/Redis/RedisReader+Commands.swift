package import Contracts

/// A command of a client, as far as it has come.
struct PartialCommand {
  var arguments: [[UInt8]] = []
  /// How many words are still to come, and how many bytes the next one has, once that is known.
  var remainingCount = 0
  var nextLength: Int?
  /// How many bytes the words have that have come.
  var size = 0
  /// How far the end of a line has been looked for.
  var scanOffset = 0
}

extension RedisReader {
  /// How long a command may be that a person types.
  private static let maxInlineLength = 64 << 10

  /// The words of the next command, or nil where its end has not come yet.
  ///
  /// A command is a list of words, or a line that a person types. Empty ones are none to Redis:
  /// `redis-cli --pipe` sends an empty line behind a file, in case the last one has no end.
  ///
  /// - Throws: where it is no command. What comes after that means nothing: close the connection.
  package mutating func nextCommand() throws(MalformedDataError) -> [[UInt8]]? {
    while partial.remainingCount > 0 || count > 0 {
      if partial.remainingCount > 0 {
        guard let word = try nextArgument() else { return nil }
        partial.arguments.append(word)
        partial.remainingCount -= 1
        guard partial.remainingCount == 0 else { continue }
        defer { partial = PartialCommand() }
        return partial.arguments
      } else if bytes[start] == UInt8(ascii: "*") {
        guard let line = try nextLine() else { return nil }
        let words = try Self.parseInteger(line, "invalid multibulk length")
        guard words <= Self.maxArrayCount else { throw Self.tooManyItems }
        partial.remainingCount = max(0, words)
        partial.arguments.reserveCapacity(partial.remainingCount)
      } else {
        guard let line = try nextInlineLine() else { return nil }
        let words = try Self.inlineArguments(in: line)
        if !words.isEmpty { return words }
      }
    }
    return nil
  }

  private mutating func nextArgument() throws(MalformedDataError) -> [UInt8]? {
    if partial.nextLength == nil {
      guard count > 0 else { return nil }
      guard bytes[start] == UInt8(ascii: "$") else {
        let other = Unicode.Scalar(bytes[start]).escaped(asASCII: true)
        throw MalformedDataError("expected '$', got '\(other)'")
      }
      guard let line = try nextLine() else { return nil }
      let length = try Self.parseBulkLength(line)
      partial.size += length
      guard partial.size <= Self.maxCommandSize else { throw Self.tooLong }
      partial.nextLength = length
    }
    var index = start
    guard let length = partial.nextLength, let word = try bulkContent(at: &index, length) else {
      return nil
    }
    start = index
    partial.nextLength = nil
    return word
  }

  /// What stands on the next line behind its first sign.
  private mutating func nextLine() throws(MalformedDataError) -> ArraySlice<UInt8>? {
    var index = start
    guard let line = try line(at: &index) else { return nil }
    start = index
    return line.dropFirst()
  }

  /// The next line, where it may be typed by a person.
  private mutating func nextInlineLine() throws(MalformedDataError) -> ArraySlice<UInt8>? {
    let most = min(bytes.count, start + Self.maxInlineLength + 1)
    let searched = max(start, partial.scanOffset)
    guard let end = bytes[searched..<most].firstIndex(of: 10) else {
      guard count <= Self.maxInlineLength else {
        throw MalformedDataError("too big inline request")
      }
      partial.scanOffset = bytes.count
      return nil
    }
    defer { start = end + 1 }
    return bytes[start..<end]
  }
}
