import Contracts
import Raft
import Simulator
import Solution07
import Testing

@testable import Curriculum07

/// The store of chapter 7's real servers, which takes both plain commands and `ONCE`.
@Suite(.concurrent) struct OptionalSessionStoreTests {
  private typealias Store = OptionalSessionStore<Solution07.State.Machine>

  /// In a log without the marker, client 1 shares the internal session, and two writes are lost.
  private let releasedLog: [Command] = [
    "put color blue", "register", "once 1 1 1 put x 1", "once 1 3 1 put y 1", "get y",
    "put color red", "once 1 5 1 put z 1",
  ]

  @Test func `the first client gets ID 1, even after a plain command`() {
    var store = Store()
    let log: [Command] = [
      Store.marker, "put color blue", "register", "once 1 1 1 put x 1", "get x", "register",
    ]
    #expect(
      log.map { store.apply($0) } == [
        .done, .done, .registered(1), .done, .value("1"), .registered(3),
      ])
  }

  @Test func `a released log replays to the same values`() {
    var store = Store()
    let responses: [KeyValue.Response] = (releasedLog + [Store.marker]).map { store.apply($0) }
    #expect(responses[1] == .registered(2))
    let reads: [Command] = ["get color", "get x", "get y", "get z"]
    #expect(reads.map { store.apply($0) } == ["blue", nil, "1", "1"].map(KeyValue.Response.value))
    #expect(store.apply("once 2 1 1 put x 2") == .done)
  }

  @Test(arguments: [false, true])
  func `every acknowledged write takes effect, whichever IDs clients use`(_ isKept: Bool) {
    for seed: UInt64 in 1...200 {
      var rng = SeededGenerator(seed: seed)
      var store = Store()
      for command in (isKept ? releasedLog : []) + [Store.marker] { _ = store.apply(command) }
      var registered: Set<Int> = isKept ? [2] : []
      var lastNumbers: [Int: Int] = [:]
      for step in 1...12 {
        var command: Command = Command("put key \(step)")
        var isValid: Bool = true
        switch Int.random(in: 0..<6, using: &rng) {
        case 0:
          if case .registered(let id) = store.apply("register") { registered.insert(id) }
        case 1: _ = store.apply(Store.marker)
        case 2: break
        default:
          let id: Int = Int.random(in: 1...4, using: &rng)
          lastNumbers[id, default: 0] += Int.random(in: 1...3, using: &rng)
          command = Command("once \(id) \(lastNumbers[id, default: 0]) 1 \(command.text)")
          isValid = registered.contains(id)
        }
        #expect(store.apply(command) == (isValid ? .done : .expired), "seed \(seed)")
        // Reading from a copy leaves the internal session as it was.
        var copy: Store = store
        #expect((copy.apply("get key") == .value("\(step)")) == isValid, "seed \(seed)")
      }
    }
  }
}
