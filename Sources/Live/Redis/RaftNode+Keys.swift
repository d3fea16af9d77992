internal import Contracts

extension RaftNode {
  /// Hands in an operation for each key of a command, and answers how many keys had a value.
  ///
  /// The store's operations know one key each. So, other than with Redis, another client may see
  /// the store between the first key and the last.
  func submitEach(
    _ call: RedisCommand.Call,
    _ operation: (RedisCommand.Call) throws(RedisValue) -> KeyValue.Operation
  ) throws(RedisValue) {
    let keys = call.words.dropFirst()
    guard keys.count == 1 || call.numbered == nil else {
      throw .error("ERR ONCE is for one key: each has a number of its own.")
    }
    guard Set(keys.map(HashSlot.number)).count == 1 else {
      throw .error("CROSSSLOT Keys in request don't hash to the same slot")
    }
    let answers = KeyAnswers(of: call, keys.count)
    var parts: [(RedisCommand.Call, KeyValue.Operation)] = []
    for key in keys {
      var part = call
      part.words = [call.words[0], key]
      part.answer = { answers.add($0) }
      parts.append((part, try operation(part)))
    }
    for (part, operation) in parts {
      do throws(RedisValue) {
        try submit(operation, part, asksOnlyWhether: true)
      } catch {
        answers.add(error)
      }
    }
  }
}

/// Makes one answer of those for each key of a command. On the loop's thread.
private final class KeyAnswers: @unchecked Sendable {
  private let call: RedisCommand.Call
  private let count: Int
  private var withValue = 0
  private var answered = 0
  private var errors: [RedisValue] = []

  init(of call: RedisCommand.Call, _ count: Int) {
    self.call = call
    self.count = count
  }

  func add(_ answer: RedisValue) {
    if case .number(let number) = answer { withValue += number } else { errors.append(answer) }
    answered += 1
    if answered == count { call.answer(whole) }
  }

  private var whole: RedisValue {
    guard let error = errors.first else { return .number(withValue) }
    // A client may always repeat a read. If it repeats another command of which one part was done,
    // it gets a wrong number.
    if RedisCommand.named(call.words[0])?.flags.contains("readonly") == true { return error }
    let isPartlyDone = errors.count < count || errors.contains(where: \.isUnknown)
    return isPartlyDone && count > 1 ? .unknown("Not every key has an answer") : error
  }
}
