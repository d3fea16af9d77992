// Tests for Chapters/06-Consistency/State.swift. Run them with `CHAPTER=6 swift test`.
//
// Each test shows an example of what its step must do, in virtual time. `.grades` also runs the
// step's grader, which tries many more cases. Chapters/Testing.md describes the helpers.

import Chapter06
import Contracts
import SimulatedTesting
import Testing

@Suite(.chapter(6), .serialized) struct Chapter6 {
  let state: any ConsistencyContract.Type = underTest(State.self)
  var checker: any ConsistencyContract { state.init(searchBudget: 10_000) }

  @Test(.grades("6.1"))
  func `6.1 Real-time order`() {
    let write = ClientOperation.put("x", 1, client: 1, during: 1...4)
    let overlapping = ClientOperation.get("x", sees: 1, client: 2, during: 2...5)
    let later = ClientOperation.get("x", sees: 1, client: 3, during: 6...7)

    #expect(checker.precedes(write, later))
    #expect(!checker.precedes(write, overlapping))
    #expect(!checker.precedes(write.asPending, later), "A pending write may still take effect.")
  }

  @Test(.grades("6.2"))
  func `6.2 Validating an order`() {
    let write = ClientOperation.put("x", 1, client: 1, during: 1...4)
    let read = ClientOperation.get("x", sees: 1, client: 2, during: 2...3)

    #expect(checker.explains([write, read]))
    #expect(!checker.explains([read, write]), "The read would have found no value.")
  }

  @Test(.grades("6.3"))
  func `6.3 Linearizability`() throws {
    let write = ClientOperation.put("x", 1, client: 1, during: 1...4)
    let duringWrite = ClientOperation.get("x", sees: nil, client: 2, during: 2...3)
    let afterWrite = ClientOperation.get("x", sees: nil, client: 2, during: 5...6)

    let concurrent = try checker.linearization(of: [write, duringWrite])
    let stale = try checker.linearization(of: [write, afterWrite])

    #expect(concurrent == [duringWrite, write])
    #expect(stale == nil, "A read sees every write that finished before it began.")
  }

  @Test(.grades("6.4"))
  func `6.4 Finding the first violation`() throws {
    let history: [ClientOperation] = [
      .put("x", 1, client: 1, during: 1...10),
      .get("x", sees: 1, client: 2, during: 2...3),
      .get("x", sees: nil, client: 3, during: 4...5),
      .get("x", sees: nil, client: 2, during: 6...7),
    ]

    let violation = try checker.firstViolation(in: history)

    #expect(violation == history[2], "Client 2 had already seen the write.")
  }

  @Test(.grades("6.5"))
  func `6.5 Sequential consistency`() throws {
    let write = ClientOperation.put("x", 1, client: 1, during: 1...2)
    let otherClient = ClientOperation.get("x", sees: nil, client: 2, during: 3...4)
    let sameClient = ClientOperation.get("x", sees: nil, client: 1, during: 3...4)

    let allowed = try checker.sequentialOrder(of: [write, otherClient])
    let forbidden = try checker.sequentialOrder(of: [write, sameClient])

    #expect(allowed == [otherClient, write], "Real time doesn't order different clients.")
    #expect(forbidden == nil)
  }

  @Test(.grades("6.6"))
  func `6.6 Session guarantees`() {
    let history: [ClientOperation] = [
      .put("x", 1, client: 1, during: 1...2),
      .get("x", sees: 1, client: 2, during: 3...4),
      .get("x", sees: nil, client: 2, during: 5...6),
    ]

    #expect(!checker.satisfies(.monotonicReads, history))
    #expect(checker.satisfies(.readYourWrites, history), "Client 2 wrote nothing.")
  }

  @Test(.grades("6.7"))
  func `6.7 Causal consistency`() {
    let history: [ClientOperation] = [
      .put("question", 1, client: 1, during: 1...2),
      .get("question", sees: 1, client: 2, during: 3...4),
      .put("answer", 1, client: 2, during: 5...6),
      .get("answer", sees: 1, client: 3, during: 7...8),
    ]
    let missesQuestion = ClientOperation.get("question", sees: nil, client: 3, during: 9...10)

    #expect(checker.isCausallyConsistent(history))
    #expect(!checker.isCausallyConsistent(history + [missesQuestion]))
  }

  @Test(.grades("6.8"))
  func `6.8 Classifying five stores`() throws {
    let write = ClientOperation.put("x", 1, client: 1, during: 1...2)
    let staleRead = ClientOperation.get("x", sees: nil, client: 2, during: 3...4)
    let finalReads: [ClientOperation] = [
      .get("x", sees: 1, client: 1, during: 101...102),
      .get("x", sees: 1, client: 2, during: 103...104),
    ]
    let histories = [[write] + finalReads, [write, staleRead] + finalReads]

    let model = try checker.strongestModel(of: histories)

    #expect(model == .sequential, "One stale read is enough to rule out linearizability.")
  }

  @Test(.grades("6.9"))
  func `6.9 Checking keys separately`() throws {
    let history: [ClientOperation] = [
      .put("x", 1, client: 1, during: 1...2),
      .put("y", 1, client: 2, during: 3...4),
      .get("x", sees: 1, client: 2, during: 5...6),
      .get("y", sees: 1, client: 1, during: 7...8),
    ]

    let order = try checker.linearizationByKey(of: history)

    #expect(order == history, "The merged order still respects real time.")
  }
}
