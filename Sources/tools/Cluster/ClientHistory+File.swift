internal import Commands
internal import Contracts
internal import Foundation
internal import Lab
internal import Live
internal import Simulator

extension ClientHistory {
  /// The history as a file that any checker can read: an operation on each line, in JSON, in order
  /// of the calls.
  var file: String {
    operations.sorted { ($0.called, $0.client) < ($1.called, $1.client) }
      .map { "\($0.line)\n" }.joined()
  }

  /// - Throws: `Trouble`, where it cannot be written.
  func write(to path: String) throws {
    do {
      try Data(file.utf8).write(to: URL(fileURLWithPath: path), options: .atomic)
    } catch {
      throw Trouble("\(path) cannot be written: the folder may be missing, or the disk full.")
    }
  }
}

extension ClientOperation {
  /// Every key is there in every line. What does not apply is null: the value of a get, the result
  /// of a put. The result of a delete, or of a compareAndSet, is whether it changed something. A
  /// compareAndSet that expects no value has `expected` null.
  ///
  /// An outcome is "ok"; "failed": it has not happened and never will; "unknown": it may have
  /// happened or not. Times are nanoseconds of a clock that only goes forward.
  fileprivate var line: JSON {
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
      ("key", .text(operation.key)), ("op", .text(name)), ("outcome", .text(outcome)),
      ("result", result), ("return", .number(Int(returned))), ("value", JSON(value)),
    ])
  }
}
