import Simulator
import Testing

@Suite(.concurrent) struct SharedVariableTests {
  @Test func `appending doesn't copy the earlier elements`() {
    let events = SharedVariable<[Int]>([])
    var copies: Int = 0
    func address() -> Int { events.value.withUnsafeBytes { Int(bitPattern: $0.baseAddress) } }
    for event in 1...1_000 {
      let before: Int = address()
      events.value.append(event)
      if address() != before { copies += 1 }
    }
    // An array moves only when it doubles its capacity.
    #expect(copies < 20)
  }

  @Test func `real threads can't corrupt it`() async {
    let events = SharedVariable<[Int]>([])
    await withDiscardingTaskGroup { group in
      for _ in 1...4 { group.addTask { for event in 1...10_000 { events.value.append(event) } } }
    }
    #expect(events.value.count == 40_000)
  }
}
