import Contracts
import GradingSupport
import Raft
import Simulator
import Solution07
import Solution10
import Testing

@testable import Solution09

/// The stores in chapters 9 and 10 preserve chapter 7's guarantees, even across snapshots.
@Suite(.concurrent) struct SessionTests {
  private let register = ClientRequest.register.command

  private func makeStore(
    chapter: Int, serialized: [UInt8]? = nil
  ) throws -> any SnapshottableStateMachine {
    let type: any SnapshottableStateMachine.Type =
      chapter == 9 ? Solution09.SessionStore.self : Solution10.SessionStore.self
    return try serialized.map { try type.init(serialized: $0) } ?? type.init()
  }

  private func put(_ client: Int, _ number: Int, lowestInFlight first: Int = 1, _ value: String)
    -> Command
  {
    let put = KeyValue.Operation.put(key: "x", value: value)
    let command = SessionCommand(
      clientID: client, sequenceNumber: number, lowestInFlight: first, put)
    return ClientRequest.command(command).command
  }

  @Test(arguments: [9, 10])
  func `an unregistered client doesn't affect a later client with the same ID`(_ chapter: Int)
    throws
  {
    var store = try makeStore(chapter: chapter)
    #expect(store.apply(register) == .registered(1))
    #expect(store.apply(put(2, 1, "stranger")) == .expired)
    #expect(store.apply(register) == .registered(2))
    #expect(store.apply(put(2, 1, "client")) == .done)
    #expect(store.apply(.get(key: "x")) == .value("client"))
  }

  @Test(arguments: [9, 10])
  func `a command that arrives out of order is applied exactly once`(_ chapter: Int) throws {
    var store = try makeStore(chapter: chapter)
    for command in [register, put(1, 2, "second")] { _ = store.apply(command) }
    store = try self.makeStore(chapter: chapter, serialized: store.serialize())
    #expect(store.apply(put(1, 1, "first")) == .done)
    #expect(store.apply(put(1, 2, "second")) == .done)
    #expect(store.apply(.get(key: "x")) == .value("first"))
  }

  @Test(arguments: [9, 10])
  func `the session table stops growing`(_ chapter: Int) throws {
    var store = try makeStore(chapter: chapter)
    let sizes = (1...2).map { _ in
      for _ in 1...1_100 { _ = store.apply(register) }
      return store.serialize().count
    }
    #expect(sizes[1] < sizes[0] * 5 / 4)
    #expect(store.apply(put(1_200, 1, "evicted")) == .expired)
    #expect(store.apply(put(1_201, 1, "kept")) == .done)
  }

  @Test(arguments: [9, 10], 1...5 as ClosedRange<UInt64>)
  func `a restored store behaves like chapter 7's store`(_ chapter: Int, _ seed: UInt64)
    throws
  {
    var rng = SeededGenerator(seed: seed)
    func random(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &rng) }
    var (store, model) = (try makeStore(chapter: chapter), Solution07.State.Machine())
    for round in 1...400 {
      let lowestInFlight = round / 20 + random(1...3)
      let swap = KeyValue.Operation.compareAndSet(
        key: "x", expected: random(0...3) == 0 ? nil : "\(random(1...2))", value: "\(random(1...2))"
      )
      let numbered = SessionCommand(
        clientID: random(1...8), sequenceNumber: lowestInFlight + random(0...3),
        lowestInFlight: lowestInFlight,
        swap)
      let command = random(1...50) == 1 ? register : ClientRequest.command(numbered).command
      try #require(store.apply(command) == model.apply(command))
      if random(1...10) == 1 {
        store = try self.makeStore(chapter: chapter, serialized: store.serialize())
      }
    }
  }
}
