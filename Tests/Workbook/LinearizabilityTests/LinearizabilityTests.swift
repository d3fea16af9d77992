import Contracts
import Foundation
import Grading
import Linearizability
import Simulator
import Testing
import Tracing

/// Parses an operation such as "put 1" or "swap 1 2".
func operation(
  _ client: Int, _ words: String, _ time: ClosedRange<Int64>, _ outcome: ClientOperation.Completion,
  key: String = "x"
) -> ClientOperation {
  let words = words.split(separator: " ").map(String.init)
  let value: (Int) -> String? = { words[$0] == "nothing" ? nil : words[$0] }
  let operation: KeyValue.Operation =
    switch words[0] {
    case "put": .put(key: key, value: words[1])
    case "delete": .delete(key: key)
    case "swap": .compareAndSet(key: key, expected: value(1), value: words[2])
    default: .get(key: key)
    }
  return ClientOperation(
    client: client, operation, callTime: time.lowerBound, returnTime: time.upperBound,
    completion: outcome)
}

func succeeded(_ client: Int, _ words: String, _ time: ClosedRange<Int64>) -> ClientOperation {
  let response: KeyValue.Response =
    words.hasPrefix("swap") ? .swapped(true) : words == "delete" ? .deleted(true) : .done
  return operation(client, words, time, .ok(response))
}

func read(_ client: Int, _ value: String?, _ time: ClosedRange<Int64>) -> ClientOperation {
  operation(client, "get", time, .ok(.value(value)))
}

/// Tests the checker on histories with known results.
@Suite(.concurrent) struct LinearizabilityTests {
  private func isLinearizable(_ operations: ClientOperation...) -> Bool {
    LinearizabilityChecker.result(for: ClientHistory(operations)) == .linearizable
  }

  /// Returns a violation's summary and its number of operations.
  private func violation(_ operations: ClientOperation...) -> (String, Int) {
    guard
      case .violated(let violation) = LinearizabilityChecker.result(for: ClientHistory(operations))
    else { return ("", 0) }
    return (violation.summary, violation.operations.count)
  }

  @Test func `empty and sequential histories are linearizable`() {
    #expect(isLinearizable())
    #expect(
      isLinearizable(
        read(1, nil, 0...1), succeeded(1, "put 1", 2...3), read(2, "1", 4...5),
        succeeded(2, "swap 1 2", 6...7), operation(1, "swap 1 3", 8...9, .ok(.swapped(false))),
        read(1, "2", 10...11), succeeded(1, "delete", 12...13), read(2, nil, 14...15)))
  }

  @Test func `overlapping operations may take effect in either order`() {
    #expect(isLinearizable(succeeded(1, "put 1", 0...9), read(2, nil, 1...2), read(2, "1", 3...4)))
    #expect(isLinearizable(succeeded(1, "put 1", 0...9), read(2, "1", 1...2)))
    #expect(
      isLinearizable(
        succeeded(1, "put 1", 0...9), succeeded(2, "put 2", 0...9), read(3, "1", 10...11)))
    #expect(
      isLinearizable(
        succeeded(1, "put 1", 0...9), succeeded(2, "put 2", 0...9), read(3, "2", 10...11)))
  }

  @Test func `operations that share a timestamp are concurrent`() {
    #expect(isLinearizable(succeeded(1, "put 1", 0...5), read(2, nil, 5...6)))
    #expect(!isLinearizable(succeeded(1, "put 1", 0...5), read(2, nil, 6...6)))
  }

  @Test func `detects a stale read`() {
    let (summary, count) = violation(
      succeeded(4, "put 0", 0...1), succeeded(1, "put 1", 2...3), read(3, "1", 4...5),
      succeeded(2, "put 2", 6...7), read(4, "2", 8...9), read(3, "1", 10...11),
      read(1, "2", 12...13))
    #expect(
      summary == #"Client 3 read "1" at key "x", even though client 1 had put "1", and then "#
        + #"client 2 had put "2"."#)
    #expect(count == 3)
  }

  @Test func `the timeline marks the impossible response`() throws {
    let result = LinearizabilityChecker.result(
      for: ClientHistory([
        succeeded(1, "put 1", 0...4), read(2, "1", 2...6), read(3, nil, 8...9),
        read(1, "1", 10...11),
      ]))
    guard case .violated(let violation) = result else {
      Issue.record("The lost write wasn't detected.")
      return
    }
    #expect(
      violation.timeline.lines == [
        "client 1   ├─┤       put x 1 → done",
        "client 3       ├─┤   get x → no value   ← no order explains this",
      ])
    #expect(violation.time == .nanoseconds(9))
    // The last read starts after the impossible response, so it doesn't count.
    #expect(
      violation.facts.last
        == Fact("not shown", "1 other operation on this key, which can't explain it either"))
  }

  @Test func `chapter 4 shows a timeline in the current format`() throws {
    let text = try String(
      contentsOf: .repositoryRoot.appending(path: "Chapters/04-Replication/README.md"),
      encoding: .utf8)
    let lines = Timeline([succeeded(1, "put 1", 0...2), read(2, "1", 1...3), read(3, nil, 4...5)])
      .lines
    #expect(text.contains(lines.joined(separator: "\n") + "   ← no order explains this\n"))
  }

  @Test(arguments: [
    (ClientOperation.Completion.ok(.value("1")), "get x → “1”"),
    (.ok(.value(nil)), "get x → no value"),
    (.failed, "get x → rejected"), (.unknown, "get x → no response"),
  ])
  func `an operation's summary includes its result`(
    _ outcome: ClientOperation.Completion, _ text: String
  ) {
    #expect(operation(1, "get", 0...1, outcome).summary == text)
  }

  @Test func `detects a lost write`() {
    let (summary, count) = violation(
      succeeded(1, "put 1", 0...1), read(2, "1", 2...3), read(2, nil, 4...5))
    #expect(count == 2)
    #expect(summary == #"Client 2 found nothing at key "x", even though client 1 had put "1"."#)
    #expect(
      violation(succeeded(1, "put 1", 0...1), read(2, nil, 2...3))
        == (#"Client 2 found nothing at key "x", even though client 1 had put "1"."#, 2))
  }

  @Test func `detects a read of a value that no client wrote`() {
    #expect(
      violation(succeeded(1, "put 1", 0...1), read(2, "7", 2...3))
        == (#"Client 2 read "7" at key "x", but no client had written that value."#, 1))
    #expect(!isLinearizable(read(2, "7", 0...1), succeeded(1, "put 7", 2...3)))
  }

  @Test func `detects reads that go back in time`() {
    #expect(
      violation(
        succeeded(1, "put 1", 0...1), succeeded(2, "put 2", 2...20), read(3, "2", 4...5),
        read(4, "1", 6...7)
      )
        == (
          #"Client 4 read "1" at key "x", even though client 1 had put "1", and then client 3 "#
            + #"had read "2"."#, 3
        ))
  }

  @Test func `detects a command that's applied twice`() {
    // The swap was applied, another client restored the old value, and the swap was applied again.
    let (summary, count) = violation(
      succeeded(1, "put 1", 0...1), succeeded(2, "swap 1 2", 2...3), succeeded(1, "put 1", 4...5),
      read(3, "2", 6...7))
    #expect(count == 3)
    #expect(
      summary == #"Client 3 read "2" at key "x", even though client 2 had replaced "1" with "2", "#
        + #"and then client 1 had put "1"."#)
  }

  @Test func `detects a failed swap on an absent key`() {
    let failedSwap = operation(2, "swap nothing 1", 2...3, .ok(.swapped(false)))
    #expect(
      violation(failedSwap) == (#"Client 2 found a value at key "x", which is impossible."#, 1))
  }

  @Test func `only one of two swaps that expect the same value can succeed`() {
    #expect(
      violation(
        succeeded(1, "put 1", 0...1), succeeded(2, "swap 1 2", 2...9),
        succeeded(3, "swap 1 3", 2...10)
      ).1 == 3)
    #expect(
      isLinearizable(
        succeeded(1, "put 1", 0...1), succeeded(2, "swap 1 2", 2...9),
        operation(3, "swap 1 3", 2...10, .ok(.swapped(false)))))
    #expect(isLinearizable(succeeded(1, "swap nothing 1", 0...1), succeeded(1, "swap 1 2", 2...3)))
  }

  @Test func `a delete that finds nothing counts as a read`() {
    let noOpDelete = operation(2, "delete", 4...5, .ok(.deleted(false)))
    #expect(isLinearizable(succeeded(1, "put 1", 0...1), succeeded(1, "delete", 2...3), noOpDelete))
    #expect(
      violation(succeeded(1, "put 1", 0...1), noOpDelete)
        == (#"Client 2 found nothing to delete at key "x", even though client 1 had put "1"."#, 2))
  }
}

/// Tests histories that include operations with an unknown outcome.
@Suite(.concurrent) struct UnknownOutcomeTests {
  private func isLinearizable(_ operations: ClientOperation...) -> Bool {
    LinearizabilityChecker.result(for: ClientHistory(operations)) == .linearizable
  }

  @Test func `a put with an unknown outcome may take effect late or never`() {
    let put = operation(1, "put 1", 0...1, .unknown)
    #expect(isLinearizable(put, read(2, nil, 2...3), read(2, "1", 50...51)))
    #expect(isLinearizable(put, read(2, nil, 2...3), read(2, nil, 50...51)))
    #expect(isLinearizable(put, succeeded(2, "put 2", 2...3), read(2, "1", 4...5)))
  }

  @Test func `a put with an unknown outcome takes effect at most once`() {
    let put = operation(1, "put 1", 0...1, .unknown)
    #expect(!isLinearizable(put, read(2, "1", 2...3), read(2, nil, 4...5)))
    #expect(
      !isLinearizable(
        put, read(2, "1", 2...3), succeeded(2, "put 2", 4...5), read(2, "2", 6...7),
        read(2, "1", 8...9))
    )
    // With two such puts, the value can reappear.
    #expect(
      isLinearizable(
        put, operation(3, "put 1", 0...1, .unknown), read(2, "1", 2...3),
        succeeded(2, "put 2", 4...5),
        read(2, "2", 6...7), read(2, "1", 8...9)))
  }

  @Test func `a put with an unknown outcome can't take effect before it's called`() {
    #expect(!isLinearizable(read(2, "1", 0...1), operation(1, "put 1", 2...3, .unknown)))
  }

  @Test func `swaps and deletes with unknown outcomes may take effect`() {
    #expect(
      isLinearizable(
        succeeded(1, "put 1", 0...1), operation(2, "swap 1 2", 2...3, .unknown),
        read(1, "2", 9...10)))
    #expect(
      !isLinearizable(
        succeeded(1, "put 0", 0...1), operation(2, "swap 1 2", 2...3, .unknown),
        read(1, "2", 9...10)))
    #expect(
      isLinearizable(
        succeeded(1, "put 1", 0...1), operation(2, "delete", 2...3, .unknown), read(1, nil, 9...10))
    )
  }

  @Test func `an unanswered delete can clear the key between a put and an overlapping swap`() {
    #expect(
      isLinearizable(
        succeeded(1, "swap nothing 0", 1...6), succeeded(2, "put 2", 2...8),
        operation(3, "delete", 1...9, .unknown), read(4, "0", 13...19)))
  }

  @Test func `a failed operation never takes effect`() {
    let put = operation(1, "put 1", 0...1, .failed)
    #expect(isLinearizable(put, read(2, nil, 2...3)))
    #expect(!isLinearizable(put, read(2, "1", 2...3)))
  }

  @Test func `keys are independent`() {
    #expect(
      isLinearizable(
        succeeded(1, "put 1", 0...1), operation(1, "put 2", 2...3, .ok(.done), key: "y"),
        read(2, "1", 4...5)))
  }

  @Test func `detects the wrong kind of response`() {
    let result = LinearizabilityChecker.result(
      for: ClientHistory([operation(1, "get", 0...1, .ok(.done))]))
    guard case .violated(let violation) = result else {
      Issue.record("The mismatched response wasn't detected.")
      return
    }
    #expect(
      violation.summary
        == #"Client 1 sent "get x" and received “done”, which is the wrong kind of result."#)
  }

  @Test func `the result is undecided when the budget runs out`() {
    let operations = [succeeded(1, "put 1", 0...1), read(2, "1", 2...3)]
    #expect(
      LinearizabilityChecker.result(for: ClientHistory(operations), budget: 1)
        == .undecided(key: "x"))
  }
}
