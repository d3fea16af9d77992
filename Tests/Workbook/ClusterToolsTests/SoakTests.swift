import Contracts
import Foundation
import Simulator
import Testing

@testable import ClusterTools

@Suite(.concurrent) struct SoakTests {
  // With Swift Testing 6.4, this takes too long to type-check as an argument of `@Test`.
  private static let encodings: [(ClientOperation, String)] = [
    (
      ClientOperation(
        client: 3, .put(key: "k", value: "v"), callTime: 1, returnTime: 2, completion: .ok(.done)),
      #"{"call":1,"client":3,"expected":null,"key":"k","op":"put","outcome":"ok","#
        + #""result":null,"return":2,"value":"v"}"#
    ),
    (
      ClientOperation(
        client: 3, .get(key: "k"), callTime: 1, returnTime: 2, completion: .ok(.value("v"))),
      #"{"call":1,"client":3,"expected":null,"key":"k","op":"get","outcome":"ok","#
        + #""result":"v","return":2,"value":null}"#
    ),
    (
      ClientOperation(
        client: 3, .get(key: "k"), callTime: 1, returnTime: 2, completion: .ok(.value(nil))),
      #"{"call":1,"client":3,"expected":null,"key":"k","op":"get","outcome":"ok","#
        + #""result":null,"return":2,"value":null}"#
    ),
    (
      ClientOperation(
        client: 3, .compareAndSet(key: "k", expected: "u", value: "v"), callTime: 1, returnTime: 2,
        completion: .ok(.swapped(false))),
      #"{"call":1,"client":3,"expected":"u","key":"k","op":"cas","outcome":"ok","#
        + #""result":false,"return":2,"value":"v"}"#
    ),
    (
      ClientOperation(
        client: 3, .delete(key: "k"), callTime: 1, returnTime: 2, completion: .failed),
      #"{"call":1,"client":3,"expected":null,"key":"k","op":"delete","outcome":"failed","#
        + #""result":null,"return":2,"value":null}"#
    ),
    (
      ClientOperation(
        client: 3, .compareAndSet(key: "k", expected: nil, value: "v"), callTime: 1, returnTime: 2,
        completion: .unknown),
      #"{"call":1,"client":3,"expected":null,"key":"k","op":"cas","outcome":"unknown","#
        + #""result":null,"return":2,"value":"v"}"#
    ),
  ]

  @Test(arguments: encodings)
  func `an operation is encoded as one line of JSON`(_ operation: ClientOperation, _ line: String) {
    #expect(ClientHistory([operation]).jsonLines == line + "\n")
  }

  @Test func `a history is sorted by call time`() {
    let operations = [5, 2, 9].map {
      ClientOperation(client: 1, .get(key: "k"), callTime: $0, returnTime: 10, completion: .unknown)
    }
    let calls = ClientHistory(operations).jsonLines.split(separator: "\n")
      .map { $0.prefix { $0 != "," } }
    #expect(calls == [#"{"call":2"#, #"{"call":5"#, #"{"call":9"#])
  }

  @Test func `the seed determines the rounds`() {
    let rounds = SoakRound.generate(seed: 7, servers: 5, duration: .seconds(60))
    #expect(rounds == SoakRound.generate(seed: 7, servers: 5, duration: .seconds(60)))
    #expect(rounds != SoakRound.generate(seed: 8, servers: 5, duration: .seconds(60)))
  }

  @Test func `a failure report shows the faults injected near the failing operations`() {
    let timeline = SoakTimeline(start: 0)
    for second in 1...6 { timeline.record("fault \(second)", at: Int64(second) * 1_000_000_000) }
    #expect(timeline.lines.count == 6)
    timeline.add([
      ClientOperation(
        client: 3, .put(key: "k", value: "v"), callTime: 3_500_000_000, returnTime: 3_512_000_000,
        completion: .ok(.done))
    ])
    #expect(
      timeline.lines == [
        "       …", "  2.000 s  fault 2", "  3.000 s  fault 3",
        "  3.500 s  client 3: put k v → done, after 12 ms", "  4.000 s  fault 4",
        "  5.000 s  fault 5", "       …",
      ])
  }

  @Test func `faults are brief, and every kind of fault occurs`() {
    var faultKinds: Set<String> = []
    for seed in 1...20 {
      let rounds = SoakRound.generate(seed: UInt64(seed), servers: 5, duration: .seconds(60))
      for round in rounds {
        #expect(round.faultTime <= .seconds(1.5))
        #expect(round.quietTime >= .milliseconds(300))
        #expect((1...2).contains(round.faults.count))
        for fault in round.faults { faultKinds.insert("\(fault)".prefix { $0 != "(" }.description) }
      }
      let time = rounds.reduce(Duration.zero) { $0 + $1.quietTime + $1.faultTime }
      #expect((Duration.seconds(60)..<Duration.seconds(63)).contains(time))
    }
    #expect(faultKinds == ["kill", "killAll", "pause", "isolate", "slow"])
  }
}
