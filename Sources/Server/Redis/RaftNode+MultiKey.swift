internal import Contracts
internal import Networking

extension RaftNode {
  /// Submits one operation per key and responds with the number of keys that existed.
  ///
  /// Unlike in Redis, the command isn't atomic: another client might see a partial result.
  func submitForEachKey(
    _ call: RedisCommand.Call, _ operation: (_ key: String) -> KeyValue.Operation
  ) throws(RedisValue) {
    let keys = call.arguments.dropFirst()
    guard keys.count == 1 || call.attachSession == nil else {
      throw .error("ERR ONCE supports only one key per command.")
    }
    guard Set(keys.map(HashSlot.slot)).count == 1 else {
      throw .error("CROSSSLOT Keys in request don't hash to the same slot")
    }
    let combiner = MultiKeyResponse(call, keyCount: keys.count)
    let operations = try keys.map { key throws(RedisValue) in operation(try parseKey(key)) }
    for (key, operation) in zip(keys, operations) {
      var subcommand = call
      subcommand.arguments = [call.arguments[0], key]
      subcommand.respond = { combiner.add($0) }
      do throws(RedisValue) {
        try submit(operation, subcommand, checksExistenceOnly: true)
      } catch {
        combiner.add(error)
      }
    }
  }
}

/// Combines the per-key responses to a multi-key command. Use only on the event loop's thread.
private final class MultiKeyResponse: @unchecked Sendable {
  private let loop: EventLoop? = EventLoop.current
  private let call: RedisCommand.Call
  private let keyCount: Int
  private var existingKeyCount = 0
  private var responseCount = 0
  private var errors: [RedisValue] = []

  init(_ call: RedisCommand.Call, keyCount: Int) {
    self.call = call
    self.keyCount = keyCount
  }

  func add(_ response: RedisValue) {
    loop?.assertInLoop()
    switch response {
    case .integer(let number): existingKeyCount += number
    default: errors.append(response)
    }
    responseCount += 1
    if responseCount == keyCount { call.respond(combined) }
  }

  private var combined: RedisValue {
    guard let error = errors.first else { return .integer(existingKeyCount) }
    // A read is always safe to retry. Retrying a partly applied write would return the wrong count.
    if RedisCommand.named(call.arguments[0])?.flags.contains("readonly") == true { return error }
    let isPartiallyApplied =
      keyCount > 1 && (errors.count < keyCount || errors.contains(where: \.isUnknown))
    return isPartiallyApplied ? .unknown("The command didn't complete for every key") : error
  }
}
