/// Keeps the commands between MULTI and its EXEC or DISCARD from running.
///
/// The store has no transactions. MULTI gets OK all the same, because a client that stopped at that
/// error would never end the transaction. Every client handles commands that fail to be queued.
struct TransactionFilter {
  private var isInTransaction: Bool = false

  /// Returns the response to a command, or nil if the command should run.
  mutating func response(to arguments: [[UInt8]]) -> RedisValue? {
    // This is a hot path, and GET, SET and DEL have the only names that are this short.
    guard isInTransaction || arguments[0].count > 3 else { return nil }
    let name: String = RedisCommand.keyword(arguments[0])
    switch name {
    case "QUIT": return nil
    case "MULTI" where !isInTransaction:
      isInTransaction = true
      return .ok
    case "EXEC", "DISCARD":
      guard isInTransaction else { return .error("ERR \(name) without MULTI") }
      isInTransaction = false
      return name == "EXEC" ? .error("EXECABORT \(Self.reason)") : .ok
    default: return isInTransaction ? .error("ERR \(Self.reason)") : nil
    }
  }

  private static let reason: String =
    "This store has no transactions, so nothing after MULTI is run. Send the commands without it."
}
