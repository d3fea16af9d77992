package import Contracts

/// The part of a command that has been parsed so far.
struct PartialCommand {
  var arguments: [[UInt8]] = []
  var remainingCount = 0
  /// The length of the next argument, once its header has been read.
  var nextLength: Int?
  /// The total size, in bytes, of the arguments parsed so far.
  var size = 0
  /// Where the search for the end of the line resumes.
  var scanOffset = 0
}

extension RedisReader {
  private static let maxInlineLength = 64 << 10

  /// Returns the arguments of the next command, or nil if it's incomplete.
  ///
  /// A command is either an array of bulk strings or an inline command typed by hand. As in Redis,
  /// empty commands are skipped, because `redis-cli --pipe` ends its input with an empty line.
  ///
  /// - Throws: If the input is malformed. The reader can't recover, so close the connection.
  package mutating func nextCommand() throws(MalformedDataError) -> [[UInt8]]? {
    while partial.remainingCount > 0 || count > 0 {
      if partial.remainingCount > 0 {
        guard let argument = try nextArgument() else { return nil }
        partial.arguments.append(argument)
        partial.remainingCount -= 1
        guard partial.remainingCount == 0 else { continue }
        defer { partial = PartialCommand() }
        return partial.arguments
      } else if bytes[start] == UInt8(ascii: "*") {
        guard let line = try nextLine() else { return nil }
        let argumentCount = try Self.parseInteger(line, "invalid multibulk length")
        guard argumentCount <= Self.maxArrayCount else { throw Self.tooManyItems }
        partial.remainingCount = max(0, argumentCount)
        partial.arguments.reserveCapacity(partial.remainingCount)
      } else {
        guard let line = try nextInlineLine() else { return nil }
        let arguments = try Self.inlineArguments(in: line)
        if !arguments.isEmpty { return arguments }
      }
    }
    return nil
  }

  private mutating func nextArgument() throws(MalformedDataError) -> [UInt8]? {
    if partial.nextLength == nil {
      guard count > 0 else { return nil }
      guard bytes[start] == UInt8(ascii: "$") else {
        let foundCharacter = Unicode.Scalar(bytes[start]).escaped(asASCII: true)
        throw MalformedDataError("expected '$', got '\(foundCharacter)'")
      }
      guard let line = try nextLine() else { return nil }
      let length = try Self.parseBulkLength(line)
      partial.size += length
      guard partial.size <= Self.maxCommandSize else { throw Self.tooLong }
      partial.nextLength = length
    }
    var index = start
    guard let length = partial.nextLength, let argument = try bulkContent(at: &index, length) else {
      return nil
    }
    start = index
    partial.nextLength = nil
    return argument
  }

  /// Consumes the next line and returns it without its type prefix.
  private mutating func nextLine() throws(MalformedDataError) -> ArraySlice<UInt8>? {
    var index = start
    guard let line = try line(at: &index) else { return nil }
    start = index
    return line.dropFirst()
  }

  /// Consumes the line of an inline command, which may end with a bare LF.
  private mutating func nextInlineLine() throws(MalformedDataError) -> ArraySlice<UInt8>? {
    let limit = min(bytes.count, start + Self.maxInlineLength + 1)
    let scanStart = max(start, partial.scanOffset)
    guard let end = bytes[scanStart..<limit].firstIndex(of: 10) else {
      if count > Self.maxInlineLength { throw MalformedDataError("too big inline request") }
      partial.scanOffset = bytes.count
      return nil
    }
    defer { start = end + 1 }
    return bytes[start..<end]
  }
}
