internal import Contracts
internal import Raft

/// Reads what `BinaryEncoder` wrote, out of bytes that may be anything.
final class BinaryDecoder: Decoder, SingleValueDecodingContainer {
  fileprivate(set) var reader: ByteReader

  init(_ reader: ByteReader) { self.reader = reader }

  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  func container<Key>(keyedBy: Key.Type) -> KeyedDecodingContainer<Key> {
    KeyedDecodingContainer(KeyedContainer(decoder: self))
  }
  func unkeyedContainer() throws -> any UnkeyedDecodingContainer { try UnkeyedContainer(self) }
  func singleValueContainer() -> any SingleValueDecodingContainer { self }
  func decodeNil() -> Bool { false }

  func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
    let value: Any =
      switch type {
      case is Int.Type: try reader.readInt()
      case is Bool.Type: try reader.readBool()
      case is String.Type: try reader.readString()
      case is [LogEntry].Type: try reader.readEntries()
      case is [UInt8].Type: try reader.readBytes()
      default: try Value(from: self)
      }
    guard let value = value as? Value else { throw MalformedDataError("a part is of another type") }
    return value
  }
}

extension ByteReader {
  /// Reads a value whose parts `ByteWriter.put(partsOf:)` wrote.
  mutating func decode<Value: Decodable>(_ type: Value.Type) throws(MalformedDataError) -> Value {
    let parts = BinaryDecoder(self)
    defer { self = parts.reader }
    do { return try Value(from: parts) } catch {
      throw error as? MalformedDataError ?? MalformedDataError("\(error)")
    }
  }
}

private struct KeyedContainer<Key: CodingKey>: KeyedDecodingContainerProtocol {
  let decoder: BinaryDecoder
  var codingPath: [any CodingKey] { [] }
  /// No names are written: only dictionaries ask for them, and a message has none.
  var allKeys: [Key] { [] }

  func contains(_: Key) -> Bool { true }
  func decode<Value: Decodable>(_ type: Value.Type, forKey: Key) throws -> Value {
    try decoder.decode(type)
  }
  /// Asked before a part that may be missing.
  func decodeNil(forKey: Key) throws -> Bool { try !decoder.reader.readBool() }

  func nestedContainer<Inner>(keyedBy type: Inner.Type, forKey: Key) -> KeyedDecodingContainer<
    Inner
  > { decoder.container(keyedBy: type) }
  func nestedUnkeyedContainer(forKey: Key) throws -> any UnkeyedDecodingContainer {
    try UnkeyedContainer(decoder)
  }
  func superDecoder() -> any Decoder { decoder }
  func superDecoder(forKey: Key) -> any Decoder { decoder }
}

private struct UnkeyedContainer: UnkeyedDecodingContainer {
  let decoder: BinaryDecoder
  let count: Int?
  private(set) var currentIndex = 0
  var codingPath: [any CodingKey] { [] }
  var isAtEnd: Bool { currentIndex == count }

  init(_ parts: BinaryDecoder) throws {
    self.decoder = parts
    let count = Int(try parts.reader.readFixed())
    guard count <= parts.reader.count else {
      throw MalformedDataError("it says that more follows than there is")
    }
    self.count = count
  }

  mutating func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
    currentIndex += 1
    return try decoder.decode(type)
  }

  func decodeNil() -> Bool { false }
  mutating func nestedContainer<Inner>(keyedBy type: Inner.Type) -> KeyedDecodingContainer<Inner> {
    currentIndex += 1
    return decoder.container(keyedBy: type)
  }
  mutating func nestedUnkeyedContainer() throws -> any UnkeyedDecodingContainer {
    currentIndex += 1
    return try UnkeyedContainer(decoder)
  }
  func superDecoder() -> any Decoder { decoder }
}
