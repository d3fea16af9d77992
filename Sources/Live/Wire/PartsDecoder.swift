internal import Contracts
internal import Raft

/// Reads what `PartsEncoder` wrote, out of bytes that may be anything.
final class PartsDecoder: Decoder, SingleValueDecodingContainer {
  fileprivate(set) var reader: ByteReader

  init(_ reader: ByteReader) { self.reader = reader }

  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  func container<Key>(keyedBy: Key.Type) -> KeyedDecodingContainer<Key> {
    KeyedDecodingContainer(Struct(parts: self))
  }
  func unkeyedContainer() throws -> any UnkeyedDecodingContainer { try List(self) }
  func singleValueContainer() -> any SingleValueDecodingContainer { self }
  func decodeNil() -> Bool { false }

  func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
    let value: Any =
      switch type {
      case is Int.Type: try reader.number()
      case is Bool.Type: try reader.flag()
      case is String.Type: try reader.text()
      case is [LogEntry].Type: try reader.entries()
      case is [UInt8].Type: try reader.bytes()
      default: try Value(from: self)
      }
    guard let value = value as? Value else { throw Malformed("a part is of another type") }
    return value
  }
}

extension ByteReader {
  /// Reads a value whose parts `ByteWriter.put(partsOf:)` wrote.
  mutating func value<Value: Decodable>(of type: Value.Type) throws(Malformed) -> Value {
    let parts = PartsDecoder(self)
    defer { self = parts.reader }
    do { return try Value(from: parts) } catch {
      throw error as? Malformed ?? Malformed("\(error)")
    }
  }
}

private struct Struct<Key: CodingKey>: KeyedDecodingContainerProtocol {
  let parts: PartsDecoder
  var codingPath: [any CodingKey] { [] }
  /// No names are written: only dictionaries ask for them, and a message has none.
  var allKeys: [Key] { [] }

  func contains(_: Key) -> Bool { true }
  func decode<Value: Decodable>(_ type: Value.Type, forKey: Key) throws -> Value {
    try parts.decode(type)
  }
  /// Asked before a part that may be missing.
  func decodeNil(forKey: Key) throws -> Bool { try !parts.reader.flag() }

  func nestedContainer<Inner>(keyedBy type: Inner.Type, forKey: Key) -> KeyedDecodingContainer<
    Inner
  > { parts.container(keyedBy: type) }
  func nestedUnkeyedContainer(forKey: Key) throws -> any UnkeyedDecodingContainer {
    try List(parts)
  }
  func superDecoder() -> any Decoder { parts }
  func superDecoder(forKey: Key) -> any Decoder { parts }
}

private struct List: UnkeyedDecodingContainer {
  let parts: PartsDecoder
  let count: Int?
  private(set) var currentIndex = 0
  var codingPath: [any CodingKey] { [] }
  var isAtEnd: Bool { currentIndex == count }

  init(_ parts: PartsDecoder) throws {
    self.parts = parts
    let count = Int(try parts.reader.fixed())
    guard count <= parts.reader.count else {
      throw Malformed("it says that more follows than there is")
    }
    self.count = count
  }

  mutating func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
    currentIndex += 1
    return try parts.decode(type)
  }

  func decodeNil() -> Bool { false }
  mutating func nestedContainer<Inner>(keyedBy type: Inner.Type) -> KeyedDecodingContainer<Inner> {
    currentIndex += 1
    return parts.container(keyedBy: type)
  }
  mutating func nestedUnkeyedContainer() throws -> any UnkeyedDecodingContainer {
    currentIndex += 1
    return try List(parts)
  }
  func superDecoder() -> any Decoder { parts }
}
