internal import Contracts
internal import Raft
internal import Tracing

extension LinearizabilityChecker {
  /// What can't be, in one sentence: the last answer, and what was before it.
  static func summary(_ core: [ClientOperation], among all: [ClientOperation]) -> String {
    guard let last = core.last else { return "No order explains the answers." }
    if last.hasMismatchedResponse { return "\(describe(last)). That is no answer to it." }
    let end = "\(describe(last)) at \(quoted(last.operation.key))"
    if let value = last.observedValue,
      !all.contains(where: { $0.mayHaveWritten(value) && $0.called <= last.returned })
    {
      return "\(end), and no client had put that there."
    }
    let others = core.dropLast().sorted { ($0.returned, $0.called) < ($1.returned, $1.called) }
    guard !others.isEmpty else { return "\(end), and that can't be." }
    let shown = others.suffix(maxListedOperations)
    var clauses = shown.count < others.count ? ["after \(others.count - shown.count) others"] : []
    var before: ClientOperation?
    for other in shown {
      let link = before.map { $0.returned < other.called ? "and then " : "and meanwhile " } ?? ""
      clauses.append(link + describe(other, isEarlier: true))
      before = other
    }
    let isConcurrent = before.map { $0.returned >= last.called } ?? false
    return "\(end), though \(isConcurrent ? "until then " : "")\(clauses.joined(separator: ", "))."
  }

  /// How many operations a sentence holds, beside the last.
  private static let maxListedOperations = 5

  /// "Client 2 put "x"", or with `isEarlier` "client 2 had put "x"".
  private static func describe(_ operation: ClientOperation, isEarlier: Bool = false) -> String {
    let (simple, perfect) = verbPhrase(operation)
    return isEarlier
      ? "client \(operation.client) \(perfect ?? "had " + simple)"
      : "Client \(operation.client) \(simple)"
  }

  /// What an operation did, and how one says that it had done so, if not with "had" alone.
  private static func verbPhrase(_ operation: ClientOperation) -> (String, String?) {
    switch (operation.operation, operation.ending) {
    case (.put(_, let value), .ok(.done)): ("put \(quoted(value))", nil)
    case (.delete, .ok(.deleted(true))): ("deleted it", nil)
    case (.delete, .ok(.deleted(false))): ("found nothing to delete", nil)
    case (.get, .ok(.value(nil))): ("found nothing", nil)
    case (.get, .ok(.value(let value))): ("read \(quoted(value))", nil)
    case (.compareAndSet(_, let expected, let value), .ok(.swapped(true))):
      ("put \(quoted(value)) in place of \(quoted(expected))", nil)
    case (.compareAndSet(_, nil, _), .ok(.swapped(false))): ("found a value", nil)
    case (.compareAndSet(_, let expected, _), .ok(.swapped(false))):
      ("did not find \(quoted(expected))", "had not found \(quoted(expected))")
    case (let operation, .ok(let answer)):
      ("asked for \(quoted(operation.command.text)) and was told: \(Trace.describe(answer))", nil)
    case (_, .failed), (_, .unknown): ("asked", nil)
    }
  }

  /// A value or a key in quotation marks, cut where it is long.
  private static func quoted(_ text: String?) -> String {
    guard let text else { return "nothing" }
    let isLong = text.dropFirst(24).isEmpty == false
    return String(reflecting: isLong ? text.prefix(20) + "…" : text)
  }
}
