import Contracts
import RaftTesting
import Testing

/// The search beside one that simply tries every order, and under load.
@Suite(.concurrent) struct LinearizabilityCrossCheckTests {
  @Test func `small histories by chance are judged as by trying every order`() {
    var verdicts = [true: 0, false: 0]
    for seed in 0..<20_000 as Range<UInt64> {
      let history = HistoryGenerator(
        clientCount: 2 + Int(seed % 3), keyCount: 1, operationCount: 4 + Int(seed % 4),
        valueCount: 3, rejectedPercent: 5,
        unansweredPercent: 20, stalePercent: 30
      ).history(seed: seed)
      let expected = EveryOrder.isLinearizable(history.operations)
      verdicts[expected, default: 0] += 1
      let verdict = LinearizabilityChecker.result(for: history)
      #expect((verdict == .linearizable) == expected, "seed \(seed): \(history)")
      if case .violated(let violation) = verdict {
        #expect(violation.operations.allSatisfy(history.operations.contains), "seed \(seed)")
        #expect(isProof(violation.operations, in: history), "seed \(seed): \(violation)")
      }
    }
    #expect(verdicts.values.allSatisfy { $0 > 2_000 }, "\(verdicts)")
  }

  /// Whether the named operations have no order, whatever became of the others. Operations that
  /// were over before are left out, so the key may have any value to begin with.
  private func isProof(_ named: [ClientOperation], in history: ClientHistory) -> Bool {
    let others = history.operations.filter { !named.contains($0) }
    func hasNoOrder(from start: Int64, _ values: [String?]) -> Bool {
      let left = (others + named.filter { $0.called < start })
        .filter { $0.ending == .unknown || $0.returned >= start }.map(\.unanswered)
      let certain = named.filter { $0.called >= start }
      return values.allSatisfy { !EveryOrder.isLinearizable(certain + left, from: $0) }
    }
    return hasNoOrder(from: .min, [nil])
      || named.contains { hasNoOrder(from: $0.called, [nil, "0", "1", "2"]) }
  }

  @Test func `thousands of operations of forty clients, a sixth of them unknown`() throws {
    var history = HistoryGenerator(
      clientCount: 40, operationCount: 6_000, rejectedPercent: 5, unansweredPercent: 15
    )
    .history(seed: 1)
    #expect(LinearizabilityChecker.result(for: history) == .linearizable)
    let last = history.operations.map(\.returned).max() ?? 0
    let put = try #require(
      history.operations.first { $0.operation.key == "x" && $0.ending == .ok(.done) })
    guard case .put(_, let old) = put.operation else {
      Issue.record("Expected a put, found \(put.operation).")
      return
    }
    let read = KeyValue.Operation.get(key: "x")
    history.operations += [
      ClientOperation(
        client: 41, .put(key: "x", value: "last"), called: last + 1, returned: last + 2,
        ending: .ok(.done)),
      ClientOperation(
        client: 42, read, called: last + 3, returned: last + 4, ending: .ok(.value(old))),
    ]
    guard case .violated(let violation) = LinearizabilityChecker.result(for: history) else {
      Issue.record("an old value came back, and nothing was found")
      return
    }
    #expect(
      violation.summary == "Client 42 read \"\(old)\" at \"x\", though client \(put.client) had "
        + "put \"\(old)\", and then client 41 had put \"last\".")
  }
}

extension ClientOperation {
  /// The same operation without an answer. One that only read, or failed, had no effect.
  fileprivate var unanswered: ClientOperation {
    let isIdle =
      ending == .failed || ending == .ok(.swapped(false)) || ending == .ok(.deleted(false))
    return ClientOperation(
      client: client, operation, called: called, returned: returned,
      ending: isIdle ? .failed : .unknown)
  }
}

/// Tries every order of a history's operations.
private enum EveryOrder {
  static func isLinearizable(_ operations: [ClientOperation], from value: String? = nil) -> Bool {
    var store = KeyValue.Store()
    if let value { _ = store.apply(.put(key: "x", value: value)) }
    return place(operations.filter { $0.ending != .failed }, store)
  }

  private static func place(_ left: [ClientOperation], _ store: KeyValue.Store) -> Bool {
    let certain = left.filter { $0.ending != .unknown }
    if certain.isEmpty { return true }
    for (number, next) in left.enumerated() {
      // It can't be next if another was over before it began.
      if certain.contains(where: { $0.returned < next.called }) { continue }
      var after = store
      let answer = after.apply(next.operation)
      // Of a delete, only that it found nothing is held against an order.
      let isExplained =
        next.ending == .unknown || next.ending == .ok(answer)
        || next.ending == .ok(.deleted(true))
      guard isExplained else { continue }
      var rest = left
      rest.remove(at: number)
      if place(rest, after) { return true }
    }
    return false
  }
}
