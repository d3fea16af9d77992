internal import Contracts
internal import Raft

/// Writes the parts of a value one after the other, in their order and without their names.
///
/// Both sides of a wire have the same types, so the order says which part is which, and a message
/// needs no code of its own: what Swift makes for `Codable` is enough. `BinaryDecoder` reads it.
final class BinaryEncoder: Encoder, SingleValueEncodingContainer {
  fileprivate(set) var writer: ByteWriter

  /// Goes on behind what is written already.
  init(_ writer: ByteWriter = ByteWriter()) { self.writer = writer }

  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  func container<Key>(keyedBy: Key.Type) -> KeyedEncodingContainer<Key> {
    KeyedEncodingContainer(KeyedContainer(encoder: self))
  }
  func unkeyedContainer() -> any UnkeyedEncodingContainer { UnkeyedContainer(self) }
  func singleValueContainer() -> any SingleValueEncodingContainer { self }
  func encodeNil() throws { throw MalformedDataError("only a part can be missing") }

  func encode<Value: Encodable>(_ value: Value) throws {
    switch value {
    case let number as Int: writer.put(number)
    case let isTrue as Bool: writer.put(isTrue)
    case let text as String: writer.put(text)
    // Nearly all that travels is entries: they have a faster way. Any empty list could be cast.
    case let entries as [LogEntry] where Value.self == [LogEntry].self: writer.put(entries)
    // A snapshot has millions of them.
    case let bytes as [UInt8] where Value.self == [UInt8].self: writer.put(bytes)
    default: try value.encode(to: self)
    }
  }

  /// What may be missing, behind a flag that says whether it is there.
  fileprivate func put<Value: Encodable>(ifPresent value: Value?) throws {
    writer.put(value != nil)
    if let value { try encode(value) }
  }
}

extension ByteWriter {
  /// Writes the parts of a value, which `ByteReader.value(of:)` reads again.
  mutating func put(encoding value: any Encodable) {
    let parts = BinaryEncoder(self)
    do { try value.encode(to: parts) } catch {
      preconditionFailure("\(type(of: value)) cannot be written: \(error)")
    }
    self = parts.writer
  }
}

private struct KeyedContainer<Key: CodingKey>: KeyedEncodingContainerProtocol {
  let encoder: BinaryEncoder
  var codingPath: [any CodingKey] { [] }

  func encode<Value: Encodable>(_ value: Value, forKey: Key) throws { try encoder.encode(value) }
  func encodeNil(forKey: Key) throws { encoder.writer.put(false) }
  func encodeIfPresent<Value: Encodable>(_ value: Value?, forKey: Key) throws {
    try encoder.put(ifPresent: value)
  }
  // For these, Swift has a way of its own, which leaves out the flag.
  func encodeIfPresent(_ value: Int?, forKey: Key) throws { try encoder.put(ifPresent: value) }
  func encodeIfPresent(_ value: Bool?, forKey: Key) throws { try encoder.put(ifPresent: value) }
  func encodeIfPresent(_ value: String?, forKey: Key) throws { try encoder.put(ifPresent: value) }

  func nestedContainer<Inner>(keyedBy type: Inner.Type, forKey: Key)
    -> KeyedEncodingContainer<Inner>
  { encoder.container(keyedBy: type) }
  func nestedUnkeyedContainer(forKey: Key) -> any UnkeyedEncodingContainer {
    UnkeyedContainer(encoder)
  }
  func superEncoder() -> any Encoder { encoder }
  func superEncoder(forKey: Key) -> any Encoder { encoder }
}

/// Things of one type, behind their number.
private struct UnkeyedContainer: UnkeyedEncodingContainer {
  let encoder: BinaryEncoder
  private let start: Int
  private(set) var count = 0
  var codingPath: [any CodingKey] { [] }

  init(_ parts: BinaryEncoder) {
    self.encoder = parts
    start = parts.writer.count
    parts.writer.put(fixed: 0)
  }

  mutating func encode<Value: Encodable>(_ value: Value) throws {
    incrementCount()
    try encoder.encode(value)
  }

  private mutating func incrementCount() {
    count += 1
    encoder.writer.set(fixed: UInt32(count), at: start)
  }

  mutating func encodeNil() throws { throw MalformedDataError("a list has no gaps") }
  mutating func nestedContainer<Inner>(keyedBy type: Inner.Type) -> KeyedEncodingContainer<Inner> {
    incrementCount()
    return encoder.container(keyedBy: type)
  }
  mutating func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer {
    incrementCount()
    return UnkeyedContainer(encoder)
  }
  mutating func superEncoder() -> any Encoder { encoder }
}
