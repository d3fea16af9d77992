internal import Contracts
internal import Raft

/// Decodes the output of `BinaryEncoder` from untrusted bytes.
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
    guard let value = value as? Value else {
      throw MalformedDataError("a field has the wrong type")
    }
    return value
  }
}

extension ByteReader {
  /// Reads a value that `ByteWriter.put(encoding:)` wrote.
  mutating func decode<Value: Decodable>(_ type: Value.Type) throws(MalformedDataError) -> Value {
    let decoder = BinaryDecoder(self)
    defer { self = decoder.reader }
    do { return try Value(from: decoder) } catch {
      throw error as? MalformedDataError ?? MalformedDataError("\(error)")
    }
  }
}

private struct KeyedContainer<Key: CodingKey>: KeyedDecodingContainerProtocol {
  let decoder: BinaryDecoder
  var codingPath: [any CodingKey] { [] }
  /// Keys aren't encoded. Only dictionaries need keys, and no message contains a dictionary.
  var allKeys: [Key] { [] }

  func contains(_: Key) -> Bool { true }
  func decode<Value: Decodable>(_ type: Value.Type, forKey: Key) throws -> Value {
    try decoder.decode(type)
  }
  /// Reads the presence flag of an optional field.
  func decodeNil(forKey: Key) throws -> Bool { try !decoder.reader.readBool() }

  func nestedContainer<Inner>(keyedBy type: Inner.Type, forKey: Key)
    -> KeyedDecodingContainer<Inner>
  { decoder.container(keyedBy: type) }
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

  init(_ decoder: BinaryDecoder) throws {
    self.decoder = decoder
    let count = Int(try decoder.reader.readFixed32())
    guard count <= decoder.reader.count else {
      throw MalformedDataError("length exceeds the remaining data")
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
