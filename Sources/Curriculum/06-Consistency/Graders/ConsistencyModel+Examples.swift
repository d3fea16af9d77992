internal import Contracts
internal import Grading

/// The examples that the `explore` command shows for each model.
extension ConsistencyModel {
  /// The shortest histories that this model allows but the next stronger model doesn't. In each
  /// history, one client reads a key that another client writes.
  var examples: [[ClientOperation]] {
    var examples: [[ClientOperation]] = []
    for length in 2...5 where examples.count < 2 {
      examples += HistoryEnumerator.serial(upTo: length, isSingleWriter: true)
        .filter { $0.count == length && !($0.last?.isPut ?? true) }
        .filter { Set($0.filter(\.isPut).map(\.client)) != Set($0.map(\.client)) || length > 3 }
        .flatMap { self == .broken ? Array($0.withFinalReads.dropFirst()) : [$0] }
        .filter {
          ConsistencyOracle.strongestModel(of: self == .broken ? $0 : $0.withFinalReads[0]) == self
        }
        .filter { self != .linearizable || $0.contains { !$0.isPut && $0.version > 0 } }
    }
    return examples
  }

  /// Explains why this model allows the history but the next stronger model doesn't.
  func explanation(of history: [ClientOperation], style: TextStyle) -> [String] {
    var paragraphs = paragraphs(about: history).map { style.wrapped($0, indent: 0) }
    if self == .sequential {
      paragraphs[0] += ConsistencyOracle.order(of: history) { _, _ in false }?.numberedLines ?? []
    }
    return paragraphs.flatMap(\.self)
  }

  private func paragraphs(about history: [ClientOperation]) -> [String] {
    switch self {
    case .linearizable:
      return ["This history is linearizable: every get returns the most recent write."]
    case .sequential:
      let staleRead = ConsistencyOracle.firstImpossibleOperation(in: history)?.summary ?? "a get"
      return [
        "This history is sequentially consistent. A single order explains it and preserves each "
          + "client's own order:",
        "It isn't linearizable: \(staleRead) misses a newer write that had already completed.",
      ]
    case .causal:
      return [
        "This history is causally consistent: no client sees an effect before its cause.",
        "It isn't sequentially consistent: no single order explains all the responses.",
      ]
    case .eventual:
      let staleRead = firstCausalViolation(in: history)?.summary ?? "a get"
      return [
        "This history is eventually consistent, provided that all clients converge on the same "
          + "values once the writes stop.",
        "It isn't causally consistent: \(staleRead) misses a write that causally precedes it.",
      ]
    case .broken:
      return [
        "No model allows this history. Long after the last write, a client still can't see it."
      ]
    }
  }

  /// Returns the first get that reads a version older than a causally preceding write.
  private func firstCausalViolation(in history: [ClientOperation]) -> ClientOperation? {
    let index = history.indices.first { !ConsistencyOracle.satisfies(nil, Array(history[...$0])) }
    return index.map { history[$0] }
  }
}
