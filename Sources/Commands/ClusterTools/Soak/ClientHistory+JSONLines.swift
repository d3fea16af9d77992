internal import Contracts
internal import Server

extension ClientHistory {
  /// The history as JSON Lines for external checkers, with one operation per line in call order.
  var jsonLines: String {
    operations.sorted { ($0.callTime, $0.client) < ($1.callTime, $1.client) }
      .map { "\($0.json)\n" }.joined()
  }
}

extension ClientOperation {
  /// The operation as a JSON object in which every field is always present.
  ///
  /// Fields that don't apply are null, such as the value of a get or the result of a put. The
  /// result of a delete or compareAndSet is whether it changed anything. `expected` is also null
  /// for a compareAndSet that expects no value.
  ///
  /// The outcome is "ok", "failed" (definitely not applied) or "unknown" (possibly applied). Times
  /// are nanoseconds on a monotonic clock.
  fileprivate var json: JSON {
    let (name, value, expected): (String, String?, String?) =
      switch operation {
      case .put(_, let value): ("put", value, nil)
      case .get: ("get", nil, nil)
      case .delete: ("delete", nil, nil)
      case .compareAndSet(_, let old, let new): ("cas", new, old)
      }
    let (outcome, result): (String, JSON) =
      switch completion {
      case .ok(.value(let found)): ("ok", JSON(found))
      case .ok(.swapped(let didChange)), .ok(.deleted(let didChange)): ("ok", .bool(didChange))
      case .ok: ("ok", .null)
      case .failed: ("failed", .null)
      case .unknown: ("unknown", .null)
      }
    return .object([
      ("call", .number(Int(callTime))), ("client", .number(client)), ("expected", JSON(expected)),
      ("key", .string(operation.key)), ("op", .string(name)), ("outcome", .string(outcome)),
      ("result", result), ("return", .number(Int(returnTime))), ("value", JSON(value)),
    ])
  }
}
