internal import Contracts
internal import Server

extension ClientHistory {
  /// The history as a file that any checker can read: an operation on each line, in JSON, in order
  /// of the calls.
  var jsonLines: String {
    operations.sorted { ($0.called, $0.client) < ($1.called, $1.client) }
      .map { "\($0.json)\n" }.joined()
  }
}

extension ClientOperation {
  /// Every key is there in every line. What does not apply is null: the value of a get, the result
  /// of a put. The result of a delete, or of a compareAndSet, is whether it changed something. A
  /// compareAndSet that expects no value has `expected` null.
  ///
  /// An outcome is "ok"; "failed": it has not happened and never will; "unknown": it may have
  /// happened or not. Times are nanoseconds of a clock that only goes forward.
  fileprivate var json: JSON {
    let (name, value, expected): (String, String?, String?) =
      switch operation {
      case .put(_, let value): ("put", value, nil)
      case .get: ("get", nil, nil)
      case .delete: ("delete", nil, nil)
      case .compareAndSet(_, let old, let new): ("cas", new, old)
      }
    let (outcome, result): (String, JSON) =
      switch ending {
      case .ok(.value(let found)): ("ok", JSON(found))
      case .ok(.swapped(let isTrue)), .ok(.deleted(let isTrue)): ("ok", .bool(isTrue))
      case .ok: ("ok", .null)
      case .failed: ("failed", .null)
      case .unknown: ("unknown", .null)
      }
    return .object([
      ("call", .number(Int(called))), ("client", .number(client)), ("expected", JSON(expected)),
      ("key", .string(operation.key)), ("op", .string(name)), ("outcome", .string(outcome)),
      ("result", result), ("return", .number(Int(returned))), ("value", JSON(value)),
    ])
  }
}
