internal import Contracts
internal import Raft
internal import Tracing

extension LinearizabilityChecker {
  /// Returns one sentence about the impossible response and the operations that preceded it.
  static func summary(_ counterexample: [ClientOperation], allOperations all: [ClientOperation])
    -> String
  {
    guard let last = counterexample.last else {
      return "No ordering of the operations explains the results."
    }
    if last.hasMismatchedResponse { return "\(describe(last)), which is the wrong kind of result." }
    let claim = "\(describe(last)) at key \(quoted(last.operation.key))"
    if let value = last.observedValue,
      !all.contains(where: { $0.mayHaveWritten(value) && $0.callTime <= last.returnTime })
    {
      return "\(claim), but no client had written that value."
    }
    let others = counterexample.dropLast().sorted {
      ($0.returnTime, $0.callTime) < ($1.returnTime, $1.callTime)
    }
    guard !others.isEmpty else { return "\(claim), which is impossible." }
    let shown = others.suffix(maxListedOperations)
    let omitted = others.count - shown.count
    var clauses = omitted > 0 ? ["after \(omitted) other operation\(omitted == 1 ? "" : "s")"] : []
    var previous: ClientOperation?
    for other in shown {
      let connector =
        previous.map { $0.returnTime < other.callTime ? "and then " : "and meanwhile " } ?? ""
      clauses.append(connector + describe(other, isEarlier: true))
      previous = other
    }
    let isConcurrent = previous.map { $0.returnTime >= last.callTime } ?? false
    let reason = (isConcurrent ? "by the time it returned " : "") + clauses.joined(separator: ", ")
    return "\(claim), even though \(reason)."
  }

  /// The maximum number of operations that a summary lists as context for the impossible response.
  private static let maxListedOperations = 5

  /// Returns `Client 2 put "x"`, or `client 2 had put "x"` if `isEarlier` is true.
  private static func describe(_ operation: ClientOperation, isEarlier: Bool = false) -> String {
    let (simple, perfect) = verbPhrase(operation)
    return isEarlier
      ? "client \(operation.client) \(perfect ?? "had " + simple)"
      : "Client \(operation.client) \(simple)"
  }

  /// Describes an operation in the past tense. Also returns the past perfect if it's irregular.
  private static func verbPhrase(_ operation: ClientOperation) -> (String, String?) {
    switch (operation.operation, operation.completion) {
    case (.put(_, let value), .ok(.done)): ("put \(quoted(value))", nil)
    case (.delete, .ok(.deleted(true))): ("deleted it", nil)
    case (.delete, .ok(.deleted(false))): ("found nothing to delete", nil)
    case (.get, .ok(.value(nil))): ("found nothing", nil)
    case (.get, .ok(.value(let value))): ("read \(quoted(value))", nil)
    case (.compareAndSet(_, nil, let value), .ok(.swapped(true))): ("stored \(quoted(value))", nil)
    case (.compareAndSet(_, let expected, let value), .ok(.swapped(true))):
      ("replaced \(quoted(expected)) with \(quoted(value))", nil)
    case (.compareAndSet(_, nil, _), .ok(.swapped(false))): ("found a value", nil)
    case (.compareAndSet(_, let expected, _), .ok(.swapped(false))):
      ("didn't find \(quoted(expected))", "had not found \(quoted(expected))")
    case (let operation, .ok(let answer)):
      ("sent \(quoted(operation.command.text)) and received “\(Trace.describe(answer))”", nil)
    case (_, .failed), (_, .unknown): ("sent a request", nil)
    }
  }

  /// Returns a key or value in quotation marks, truncated if it's long.
  private static func quoted(_ string: String?) -> String {
    guard let string else { return "nothing" }
    return String(reflecting: string.dropFirst(24).isEmpty ? string : string.prefix(20) + "…")
  }
}
