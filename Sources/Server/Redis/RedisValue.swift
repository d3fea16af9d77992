/// A value in the protocol of Redis (RESP): a client's command, or an answer. A function that
/// refuses a command throws the answer.
///
/// See redis.io/docs/latest/develop/reference/protocol-spec.
package enum RedisValue: Error, Hashable {
  /// A short word of the protocol, such as OK.
  case simpleString(String)
  /// A code in capitals, by which clients know what to do, and a sentence for people.
  case error(String)
  case integer(Int)
  case bytes([UInt8])
  case array([RedisValue])
  /// Names, each with its value behind it.
  case map([RedisValue])
  /// No value.
  case null

  package static let ok = simpleString("OK")

  package static func text(_ text: String) -> RedisValue { .bytes(Array(text.utf8)) }

  /// A command: a list of its words.
  package static func command(_ words: [[UInt8]]) -> RedisValue { .array(words.map(bytes)) }

  /// What goes over the connection, in version 2.
  package var bytes: [UInt8] {
    var bytes: [UInt8] = []
    write(to: &bytes, version: 2)
    return bytes
  }

  /// Adds what goes over the connection.
  ///
  /// - Parameter version: 2, or 3 for clients that have asked for it: only these know maps.
  package func write(to line: inout [UInt8], version: Int) {
    func put(_ kind: Unicode.Scalar, _ rest: String) {
      line.append(UInt8(ascii: kind))
      line.append(contentsOf: rest.utf8)
      line += [13, 10]
    }
    switch self {
    case .simpleString(let word): put("+", word)
    // An error may name what the client has sent, and ends with its line.
    case .error(let text): put("-", String(text.map { $0.isNewline ? " " : $0 }))
    case .integer(let number): put(":", "\(number)")
    case .bytes(let bytes):
      put("$", "\(bytes.count)")
      line += bytes
      line += [13, 10]
    case .array(let values):
      put("*", "\(values.count)")
      for value in values { value.write(to: &line, version: version) }
    case .map(let values):
      if version < 3 { put("*", "\(values.count)") } else { put("%", "\(values.count / 2)") }
      for value in values { value.write(to: &line, version: version) }
    case .null: version < 3 ? put("$", "-1") : put("_", "")
    }
  }
}
