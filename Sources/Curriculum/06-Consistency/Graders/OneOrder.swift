internal import Contracts
internal import Lab

/// 6.1 and 6.2: what is before what, and what an order explains.
extension ConsistencyChecks {
  // MARK: - 6.1

  static var before: [Check] {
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
      check(
        id, sentence, calling: "isBefore(first, second)",
        asking: { "whether \($0[0].told) was before \($0[1].told)" },
        says: { $0.isBefore($1[0], $1[1]) }, is: { Truth.isBefore($0[0], $0[1]) }
      ) {
        (EveryHistory.overlapping(upTo: 2) + EveryHistory.inTurn(upTo: 2, isOwned: false)
          + EveryHistory.drawn(upTo: 2, clients: 2, unanswered: 50))
          .filter { $0.count == 2 && $0.isAnswered == areAnswered }.flatMap { [$0, $0.reversed()] }
      }
    }
  }

  // MARK: - 6.2

  static var explaining: [Check] {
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
      return check(
        id, sentence, calling: "explains(order)",
        asking: {
          "whether \($0.isInTurn ? "this order" : "the order \($0.told)") explains the answers"
            + (flaw($0).map { ", but \($0)" } ?? "")
        },
        says: { $0.explains($1) }, is: { flaw($0) == nil }
      ) {
        ([[]] + EveryHistory.inTurn(upTo: 3, isOwned: false) + allOperations)
          .flatMap { [$0, $0.map { $0.isGet ? $0 : $0.unanswered }] }
          .filter { $0.isAnswered == areAnswered }
      }
    }
  }

  /// Some with a delete or a compareAndSet, answered rightly; and the other way round, once with
  /// the times of before.
  private static var allOperations: [History] {
    EveryHistory.drawn(upTo: 3, clients: 1).flatMap { history in
      [history, [].then(history.reversed()), history.reversed()]
    }
  }
}
