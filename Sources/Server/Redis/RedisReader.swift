package import Contracts

/// Cuts what comes from a connection into the commands of a client of Redis, or into the answers of
/// a server to clients of version 2, in whatever pieces it comes.
///
/// Every length is compared with what is allowed before anything is kept for it.
package struct RedisReader {
  /// What one word of a command, or one value, may have.
  static let maxBulkLength = 1 << 20
  /// What a whole command may have: a key and two values. A log's entry with it still fits into a
  /// message to another server, where some bytes take four.
  static let maxCommandSize = 2 * maxBulkLength + 64 << 10
  static let maxArrayCount = 1_024
  private static let maxLineLength = 4 << 10
  private static let maxDepth = 8

  private(set) var bytes: [UInt8] = []
  var start = 0
  /// As long as there are no more bytes than these, the value cannot be whole.
  private var retryThreshold = 0
  var partial = PartialCommand()

  package init() {}

  /// How many bytes have come and belong to no value yet.
  var count: Int { bytes.count - start }

  package mutating func add(_ more: some Collection<UInt8>) {
    if start == bytes.count {
      bytes.removeAll(keepingCapacity: bytes.capacity <= 1 << 16)
      (start, partial.scanOffset) = (0, 0)
    } else if start > 1 << 16 {
      bytes.removeFirst(start)
      (start, partial.scanOffset) = (0, max(0, partial.scanOffset - start))
    }
    bytes.append(contentsOf: more)
  }

  /// The next value, or nil where its end has not come yet.
  ///
  /// - Throws: where it is none. What comes after that means nothing: close the connection.
  package mutating func next() throws(MalformedDataError) -> RedisValue? {
    guard count > retryThreshold else { return nil }
    var index = start
    guard let value = try value(at: &index, depth: 0) else { return nil }
    start = index
    retryThreshold = 0
    return value
  }

  private mutating func value(
    at index: inout Int, depth: Int
  ) throws(MalformedDataError) -> RedisValue? {
    guard let line = try line(at: &index) else { return nil }
    let rest = line.dropFirst()
    switch line.first.map(Unicode.Scalar.init) {
    case "+": return .simpleString(String(decoding: rest, as: UTF8.self))
    case "-": return .error(String(decoding: rest, as: UTF8.self))
    case ":": return .integer(try Self.parseInteger(rest, "invalid number"))
    case "$":
      if rest.elementsEqual("-1".utf8) { return .null }
      let length = try Self.parseBulkLength(rest)
      guard index + length - start <= Self.maxCommandSize else { throw Self.tooLong }
      return try bulkContent(at: &index, length).map(RedisValue.bytes)
    case "*":
      let items = try Self.parseInteger(rest, "invalid multibulk length")
      if items == -1 { return .null }
      guard (0...Self.maxArrayCount).contains(items), depth < Self.maxDepth else {
        throw Self.tooManyItems
      }
      var values: [RedisValue] = []
      values.reserveCapacity(items)
      for _ in 0..<items {
        guard let value = try value(at: &index, depth: depth + 1) else { return nil }
        values.append(value)
      }
      return .array(values)
    case let other:
      throw MalformedDataError(
        "expected '*', got '\(other.map { $0.escaped(asASCII: true) } ?? "")'")
    }
  }

  /// The bytes whose length stood in the line before.
  mutating func bulkContent(at index: inout Int, _ length: Int) throws(MalformedDataError)
    -> [UInt8]?
  {
    let end = index + length
    guard end + 2 <= bytes.count else {
      retryThreshold = end + 1 - start
      return nil
    }
    guard bytes[end] == 13, bytes[end + 1] == 10 else {
      throw MalformedDataError("a value is longer than its length says")
    }
    defer { index = end + 2 }
    return Array(bytes[index..<end])
  }

  /// The line that begins at `index`, without its end.
  mutating func line(at index: inout Int) throws(MalformedDataError) -> ArraySlice<UInt8>? {
    let most = min(bytes.count, index + Self.maxLineLength)
    var end = index
    while end < most, bytes[end] != 10 { end += 1 }
    guard end < most else {
      guard most == bytes.count else { throw MalformedDataError("a line is too long") }
      retryThreshold = count
      return nil
    }
    guard end > index, bytes[end - 1] == 13 else {
      throw MalformedDataError("a line ends without CR")
    }
    defer { index = end + 1 }
    return bytes[index..<end - 1]
  }

  static let tooManyItems = MalformedDataError(
    "invalid multibulk length: a command has at most \(maxArrayCount) words")
  static let tooLong = MalformedDataError(
    "invalid bulk length: a command has at most \(maxCommandSize) bytes")

  static func parseBulkLength(_ digits: ArraySlice<UInt8>) throws(MalformedDataError) -> Int {
    let length = try parseInteger(digits, "invalid bulk length")
    guard (0...maxBulkLength).contains(length) else {
      throw MalformedDataError("invalid bulk length: a value has at most \(maxBulkLength) bytes")
    }
    return length
  }

  static func parseInteger(
    _ digits: ArraySlice<UInt8>, _ problem: String
  ) throws(MalformedDataError) -> Int {
    let isNegative = digits.first == UInt8(ascii: "-")
    let digits = isNegative ? digits.dropFirst() : digits
    guard (1...18).contains(digits.count), digits.allSatisfy({ (48...57).contains($0) }) else {
      throw MalformedDataError(problem)
    }
    let number = digits.reduce(0) { $0 * 10 + Int($1) - 48 }
    return isNegative ? -number : number
  }
}
