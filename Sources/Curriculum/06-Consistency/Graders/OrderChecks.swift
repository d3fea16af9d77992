internal import Contracts
internal import Grading

/// 6.1 and 6.2: what is before what, and what an order explains.
extension ConsistencyChecks {
  // MARK: - 6.1

  static var realTimeOrderChecks: [Check] {
    [
      (
        "6.1.over", "An operation is before another if it returned before the other was called.",
        areAnswered: true
      ),
      (
        "6.1.no-answer",
        "An operation without an answer may happen at any later time: it is before no other.",
        areAnswered: false
      ),
    ].map { id, sentence, areAnswered in
      oracleCheck(
        id, sentence, calling: "isBefore(first, second)",
        summary: { "whether \($0[0].summary) was before \($0[1].summary)" },
        actual: { $0.isBefore($1[0], $1[1]) },
        expected: { ConsistencyOracle.isBefore($0[0], $0[1]) }
      ) {
        (HistoryEnumerator.overlapping(upTo: 2)
          + HistoryEnumerator.serial(upTo: 2, isSingleWriter: false)
          + HistoryEnumerator.random(upTo: 2, clients: 2, pendingPercent: 50))
          .filter { $0.count == 2 && $0.isComplete == areAnswered }.flatMap { [$0, $0.reversed()] }
      }
    }
  }

  // MARK: - 6.2

  static var validOrderChecks: [Check] {
    [
      (
        "6.2.answers",
        "An order explains the answers if a new store, asked in this order, gives the same ones.",
        areAnswered: true
      ),
      (
        "6.2.no-answer",
        "An operation without an answer changes the store, and any answer to it would do.",
        areAnswered: false
      ),
    ].map { id, sentence, areAnswered in
      let flaw: @Sendable (History) -> String? = { Self.flaw(in: $0, of: $0) { _, _ in false } }
      return oracleCheck(
        id, sentence, calling: "explains(order)",
        summary: {
          "whether \($0.isSerial ? "this order" : "the order \($0.summary)") explains the answers"
            + (flaw($0).map { ", but \($0)" } ?? "")
        },
        actual: { $0.explains($1) }, expected: { flaw($0) == nil }
      ) {
        ([[]] + HistoryEnumerator.serial(upTo: 3, isSingleWriter: false) + mixedHistories)
          .flatMap { [$0, $0.map { $0.isGet ? $0 : $0.unanswered }] }
          .filter { $0.isComplete == areAnswered }
      }
    }
  }

  /// Some with a delete or a compareAndSet, answered rightly; and the other way round, once with
  /// the times of before.
  private static var mixedHistories: [History] {
    HistoryEnumerator.random(upTo: 3, clients: 1).flatMap { history in
      [history, [].then(history.reversed()), history.reversed()]
    }
  }
}
