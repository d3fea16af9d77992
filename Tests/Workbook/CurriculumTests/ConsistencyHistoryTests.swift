import Contracts
import Curriculum06
import Testing

/// Tests that chapter 6 grades the histories that its text promises, and no others.
///
/// Each enumeration is compared with a naive one, which tries every name and removes the
/// duplicates afterward.
@Suite(.concurrent) struct ConsistencyHistoryTests {
  private typealias History = [ClientOperation]

  @Test func `a lone operation gets every response`() {
    let calls = Call.all(keys: ["p"], values: ["a", "b", "c"], allowsMismatches: true)
    let naive = [[]] + histories(of: calls.map { [$0] }, clients: [[7]])
    expectSame(HistorySpace.oneOperation, naive.map(renamed))
  }

  @Test func `every history of two operations is graded`() {
    // Two swaps can mention four values.
    let values = ["a", "b", "c", "d"]
    let pairs = product([
      Call.all(keys: ["p"], values: values), Call.all(keys: ["p", "q"], values: values),
    ])
    let naive = histories(of: pairs, clients: [[7, 7], [7, 3]])
    expectSame(HistorySpace.twoOperations, naive.map(renamed))
  }

  @Test func `every history of three operations on one key and one value is graded`() {
    let calls = Call.all(keys: ["p"], values: ["a"])
    let naive = product([calls, calls, calls]).map { script in
      renamed([].then(script.map { $0.performed(by: 1, during: 0...0) })).map(Call.init)
    }
    let graded = Dictionary(grouping: HistorySpace.threeOperations) { $0.map(Call.init) }
    #expect(Set(graded.keys) == Set(naive))

    // The possible real-time orders depend only on which calls are pending.
    var ordersByPendingCalls: [[Bool]: Set<[Bool]>] = [:]
    for (script, variations) in graded {
      let isPending = script.map { $0.completion == .unknown }
      let expected =
        ordersByPendingCalls[isPending]
        ?? Set(histories(of: [script], clients: [[1, 2, 3]]).map(realTimeOrder))
      ordersByPendingCalls[isPending] = expected
      expectSame(variations.map(realTimeOrder), Array(expected))
    }
  }

  @Test func `every single-writer history of up to four operations is graded`() {
    let choices = (1...3).flatMap { client in
      ["p", "q"].flatMap { key -> History in
        (1...4).map { .put(client, key, $0) } + (0...3).map { .get(client, key, $0) }
      }
    }
    var naive: [History] = [[]]
    for length in 1...4 {
      for history in naive where history.count == length - 1 {
        naive += choices.filter { isSimple($0, after: history) }.map { history.then([$0]) }
      }
    }
    expectSame(HistoryEnumerator.shortSingleWriterHistories, naive.map(renamingClientsAndKeys))
  }

  @Test func `random histories keep the promises of step 6.1`() {
    for history in ShortHistories.sample + ShortHistories.smallSample {
      #expect(isWellFormed(history), "\(history)")
    }
  }

  @Test(arguments: SessionGuarantee.allCases)
  func `session histories keep the promises of step 6.6`(_ guarantee: SessionGuarantee) {
    let histories =
      WeakHistories.sampled(testing: guarantee)
      + WeakHistories.nearShortestViolations(of: guarantee)
    for history in histories {
      #expect(isWellFormed(history), "\(history)")
      #expect(
        history.indices.allSatisfy { isSimple(history[$0], after: Array(history[..<$0])) },
        "\(history)")
    }
  }

  @Test(arguments: SessionGuarantee.allCases)
  func `a guarantee holds and fails independently of each other one`(_ guarantee: SessionGuarantee)
  {
    let histories = WeakHistories.sampled(testing: guarantee)
    for other in SessionGuarantee.allCases where other != guarantee {
      let verdicts = histories.map {
        [ConsistencyOracle.satisfies(guarantee, $0), ConsistencyOracle.satisfies(other, $0)]
      }
      #expect(Set(verdicts).count == 4, "\(other)")
    }
    #expect(histories.contains { !ConsistencyOracle.satisfies(guarantee, $0.dropLast(5)) })
  }

  // MARK: - Naive enumeration

  /// Returns every way to pick one element from each list.
  private func product<Element>(_ lists: [[Element]]) -> [[Element]] {
    lists.reduce([[]]) { prefixes, list in prefixes.flatMap { prefix in list.map { prefix + [$0] } }
    }
  }

  /// Returns the scripts with every list of clients, and all timestamps that keep the calls sorted.
  private func histories(of scripts: [[Call]], clients: [[Int]]) -> [History] {
    let count = clients[0].count
    let times = Array(1...Int64(count * 2))
    let intervals = product([times, times]).filter { $0[0] < $0[1] }.map { $0[0]...$0[1] }
    let timings = product(Array(repeating: intervals, count: count)).filter { timing in
      let calls = timing.map(\.lowerBound)
      return calls == calls.sorted() && Set(calls + timing.map(\.upperBound)).count == count * 2
    }
    var histories: [History] = []
    for script in scripts {
      for clients in clients {
        histories += timings.map { timing in
          script.indices.map { script[$0].performed(by: clients[$0], during: timing[$0]) }
        }
      }
    }
    return histories.filter(isWellFormed)
  }

  /// Returns whether the history has the properties that step 6.1 lets a checker assume.
  private func isWellFormed(_ history: History) -> Bool {
    let times = history.flatMap { [$0.callTime, $0.returnTime] }
    guard Set(times).count == times.count else { return false }
    return history.enumerated().allSatisfy { index, next in
      let session = history[..<index].filter { $0.client == next.client }
      return next.completion != .failed && next.callTime < next.returnTime
        && session.allSatisfy { $0.response != nil && $0.returnTime < next.callTime }
    }
  }

  /// Returns whether the operation can come next in one of step 6.6's simpler histories.
  private func isSimple(_ next: ClientOperation, after history: History) -> Bool {
    let puts = history.filter { $0.isPut && $0.key == next.key }
    guard next.isPut else { return next.version <= puts.count }
    return next.version == puts.count + 1 && puts.allSatisfy { $0.client == next.client }
  }

  private func realTimeOrder(of history: History) -> [Bool] {
    history.flatMap { first in history.map { ConsistencyOracle.isBefore(first, $0) } }
  }

  // MARK: - Comparing up to names

  /// Expects `graded` to contain each distinct element of `naive` exactly once, and nothing else.
  private func expectSame<Element: Hashable>(_ graded: [Element], _ naive: [Element]) {
    let differences = Set(graded).symmetricDifference(naive)
    #expect(differences.first == nil)
    #expect(Set(graded).count == graded.count)
  }

  private func renamed(_ history: History) -> History {
    var values = Numbering<String>()
    return renamed(history) { "\(values.number(of: $0))" }
  }

  private func renamingClientsAndKeys(in history: History) -> History { renamed(history) { $0 } }

  /// Names the clients and keys in order of appearance, and passes each value to `rename`.
  private func renamed(_ history: History, rename: (String) -> String) -> History {
    var clients = Numbering<Int>()
    var keys = Numbering<String>()
    return history.map { original in
      let key = ["x", "y"][keys.number(of: original.key) - 1]
      let operation: KeyValue.Operation =
        switch original.operation {
        case .put(_, let value): .put(key: key, value: rename(value))
        case .get: .get(key: key)
        case .delete: .delete(key: key)
        case .compareAndSet(_, let expected, let value):
          .compareAndSet(key: key, expected: expected.map(rename), value: rename(value))
        }
      var completion = original.completion
      if case .ok(.value(let value?)) = completion { completion = .ok(.value(rename(value))) }
      return ClientOperation(
        client: clients.number(of: original.client), operation, callTime: original.callTime,
        returnTime: original.returnTime, completion: completion)
    }
  }
}

/// Numbers names from 1, in order of appearance.
private struct Numbering<Name: Hashable> {
  private var numbers: [Name: Int] = [:]

  mutating func number(of name: Name) -> Int {
    let number = numbers[name] ?? numbers.count + 1
    numbers[name] = number
    return number
  }
}

/// An operation and its outcome.
private struct Call: Hashable {
  let operation: KeyValue.Operation
  let completion: ClientOperation.Completion

  func performed(by client: Int, during times: ClosedRange<Int64>) -> ClientOperation {
    ClientOperation(
      client: client, operation, callTime: times.lowerBound, returnTime: times.upperBound,
      completion: completion)
  }
}

extension Call {
  init(_ original: ClientOperation) {
    self.init(operation: original.operation, completion: original.completion)
  }

  static func all(keys: [String], values: [String], allowsMismatches: Bool = false) -> [Call] {
    let contents: [String?] = values + [nil]
    let reads: [KeyValue.Response] = contents.map { .value($0) }
    let deletions: [KeyValue.Response] = [.deleted(true), .deleted(false)]
    let swaps: [KeyValue.Response] = [.swapped(true), .swapped(false)]
    let everyResponse = reads + deletions + swaps + [.done, .notUnderstood]
    var calls: [Call] = []
    func add(_ operation: KeyValue.Operation, _ responses: [KeyValue.Response]) {
      calls.append(Call(operation: operation, completion: .unknown))
      for response in allowsMismatches ? everyResponse : responses {
        calls.append(Call(operation: operation, completion: .ok(response)))
      }
    }
    for key in keys {
      add(.get(key: key), reads)
      add(.delete(key: key), deletions)
      for value in values {
        add(.put(key: key, value: value), [.done])
        for expected in contents {
          add(.compareAndSet(key: key, expected: expected, value: value), swaps)
        }
      }
    }
    return calls
  }
}
