internal import Contracts

extension RaftNode {
  /// Hands in an operation for each key of a command, and answers how many keys had a value.
  ///
  /// The store's operations know one key each. So, other than with Redis, another client may see
  /// the store between the first key and the last.
  func submitForEachKey(
    _ call: RedisCommand.Call,
    _ operation: (RedisCommand.Call) throws(RedisValue) -> KeyValue.Operation
  ) throws(RedisValue) {
    let keys = call.arguments.dropFirst()
    guard keys.count == 1 || call.attachSession == nil else {
      throw .error("ERR ONCE is for one key: each has a number of its own.")
    }
    guard Set(keys.map(HashSlot.slot)).count == 1 else {
      throw .error("CROSSSLOT Keys in request don't hash to the same slot")
    }
    let answers = MultiKeyResponse(of: call, keys.count)
    var parts: [(RedisCommand.Call, KeyValue.Operation)] = []
    for key in keys {
      var part = call
      part.arguments = [call.arguments[0], key]
      part.respond = { answers.add($0) }
      parts.append((part, try operation(part)))
    }
    for (part, operation) in parts {
      do throws(RedisValue) {
        try submit(operation, part, checksExistenceOnly: true)
      } catch {
        answers.add(error)
      }
    }
  }
}

/// Makes one answer of those for each key of a command. On the loop's thread.
private final class MultiKeyResponse: @unchecked Sendable {
  private let call: RedisCommand.Call
  private let count: Int
  private var existingKeyCount = 0
  private var responseCount = 0
  private var errors: [RedisValue] = []

  init(of call: RedisCommand.Call, _ count: Int) {
    self.call = call
    self.count = count
  }

  func add(_ answer: RedisValue) {
    if case .integer(let number) = answer {
      existingKeyCount += number
    } else {
      errors.append(answer)
    }
    responseCount += 1
    if responseCount == count { call.respond(combined) }
  }

  private var combined: RedisValue {
    guard let error = errors.first else { return .integer(existingKeyCount) }
    // A client may always repeat a read. If it repeats another command of which one part was done,
    // it gets a wrong number.
    if RedisCommand.named(call.arguments[0])?.flags.contains("readonly") == true { return error }
    let isPartlyDone = errors.count < count || errors.contains(where: \.isUnknown)
    return isPartlyDone && count > 1 ? .unknown("Not every key has an answer") : error
  }
}
