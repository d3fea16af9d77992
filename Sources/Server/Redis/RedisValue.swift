/// A value in the Redis protocol (RESP). It's also an `Error`, so a command can throw its response.
///
/// See redis.io/docs/latest/develop/reference/protocol-spec.
package enum RedisValue: Error, Hashable {
  /// A short status, such as OK.
  case simpleString(String)
  /// An uppercase error code for programs, followed by a message for people.
  case error(String)
  case integer(Int)
  case bytes([UInt8])
  /// A value as the store holds it. It's converted to bytes only when it's sent, so that a response
  /// that has to wait shares the store's copy.
  case stored(String)
  case array([RedisValue])
  /// Alternating keys and values.
  case map([RedisValue])
  case null

  package static let ok = simpleString("OK")

  package static func text(_ text: String) -> RedisValue { .bytes(Array(text.utf8)) }

  package static func command(_ arguments: [[UInt8]]) -> RedisValue { .array(arguments.map(bytes)) }

  /// The value encoded as RESP2.
  package var bytes: [UInt8] {
    var bytes: [UInt8] = []
    write(to: &bytes, version: 2)
    return bytes
  }

  /// Appends the encoded value to `output`.
  ///
  /// - Parameter version: The protocol version, 2 or 3. Version 2 encodes maps as arrays.
  package func write(to output: inout [UInt8], version: Int) {
    func put(_ kind: Unicode.Scalar, _ rest: String) {
      output.append(UInt8(ascii: kind))
      output.append(contentsOf: rest.utf8)
      output += [13, 10]
    }
    switch self {
    case .simpleString(let status): put("+", status)
    // An error may quote client input. A newline in that input would end the response early.
    case .error(let text): put("-", String(text.map { $0.isNewline ? " " : $0 }))
    case .integer(let number): put(":", "\(number)")
    case .bytes(let bytes):
      put("$", "\(bytes.count)")
      output += bytes
      output += [13, 10]
    case .stored(let text):
      RedisValue.bytes(BinarySafeString.decode(text)).write(to: &output, version: version)
    case .array(let values):
      put("*", "\(values.count)")
      for value in values { value.write(to: &output, version: version) }
    case .map(let values):
      if version < 3 { put("*", "\(values.count)") } else { put("%", "\(values.count / 2)") }
      for value in values { value.write(to: &output, version: version) }
    case .null: version < 3 ? put("$", "-1") : put("_", "")
    }
  }
}
