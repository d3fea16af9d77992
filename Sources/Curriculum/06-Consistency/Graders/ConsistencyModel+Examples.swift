internal import Contracts

/// What `explore` shows of a model.
extension ConsistencyModel {
  /// The shortest histories that it allows, and the next stronger model does not. In each, a client
  /// reads what another one puts.
  var examples: [[ClientOperation]] {
    var found: [[ClientOperation]] = []
    for length in 2...5 where found.count < 2 {
      found += HistoryEnumerator.serial(upTo: length, isSingleWriter: true)
        .filter { $0.count == length && !($0.last?.isPut ?? true) }
        .filter { Set($0.filter(\.isPut).map(\.client)) != Set($0.map(\.client)) || length > 3 }
        .flatMap { self == .broken ? Array($0.withFinalReads.dropFirst()) : [$0] }
        .filter {
          ConsistencyOracle.strongestModel(of: self == .broken ? $0 : $0.withFinalReads[0]) == self
        }
        .filter { self != .linearizable || $0.contains { !$0.isPut && $0.version > 0 } }
    }
    return found
  }

  /// Why it allows the history, and why the next stronger one does not.
  func explanation(of history: [ClientOperation]) -> [String] {
    switch self {
    case .linearizable: ["This is linearizable: every get finds what was put last."]
    case .sequential:
      [
        "This is sequentially consistent. One order explains it, and each client's own operations "
          + "keep their order: \(ConsistencyOracle.order(of: history) { _, _ in false }?.summary ?? "").",
        "It is not linearizable: \(ConsistencyOracle.firstImpossible(in: history)?.summary ?? "a get") comes "
          + "after something newer was put, and that was over.",
      ]
    case .causal:
      [
        "This is causally consistent: no client sees an effect before its cause.",
        "It is not sequentially consistent: no single order explains all the answers.",
      ]
    case .eventual:
      [
        "This is eventually consistent, if in the end, when nothing is put any more, every client "
          + "finds the same.",
        "It is not causally consistent: \(firstCausalViolation(in: history)?.summary ?? "a get") does not find what "
          + "the client had to know by then.",
      ]
    case .broken:
      ["No model allows this. A long time after the last put, a client still does not find it."]
    }
  }

  /// The first get that finds something older than a cause of it.
  private func firstCausalViolation(in history: [ClientOperation]) -> ClientOperation? {
    history.indices.first { !ConsistencyOracle.satisfies(nil, Array(history[...$0])) }.map {
      history[$0]
    }
  }
}
