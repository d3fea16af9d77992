import Contracts
import Curriculum
import Raft
import Simulator
import Testing

@testable import Curriculum03
@testable import Grading
@testable import ModelVariants
@testable import RaftTesting
@testable import Tracing

/// The report of a failing run has as few faults and messages as can be found.
@Suite(.concurrent) struct ShrinkerTests {
  private var run: ScenarioRun<FragileScenario> {
    let members = Array(repeating: ModelNode.self, count: 3)
    return ScenarioRun(FragileScenario.random, members: members, seed: 9)
  }

  private func smallest() -> ScenarioRun<FragileScenario> {
    var shrinking = Shrinker(of: run, violating: .returns)
    return shrinking.smallest()
  }

  @Test func `faults that have no part in it are left out`() throws {
    let smallest = smallest()
    #expect(smallest.selection?.numbers == [4])
    // It is about progress, and that may fail where messages are lost.
    #expect(smallest.dropped.numbers.isEmpty)
    #expect(try run.execute(tracing: false).violation?.rule == .returns)
    #expect(try smallest.execute(tracing: false).violation?.rule == .returns)
    #expect(smallest.setupDescription == "3 servers, faults: random, 1 of them")
    #expect(smallest.command.hasSuffix(" --keep \(smallest.selection?.seed ?? 0):4"))
  }

  @Test func `the search comes to the same every time`() {
    let (one, other) = (smallest(), smallest())
    #expect(one.seed == other.seed && one.selection == other.selection)
  }

  /// Servers that count votes of every election, in elections upon elections.
  private var unsafeRun: ScenarioRun<ElectionScenario> {
    let members = Array(repeating: VariantNode<CountsOldVotes>.self, count: 4)
    return ScenarioRun(.manyElections, members: members, seed: 2)
  }

  @Test func `messages are lost where that leaves less to read`() throws {
    var shrinking = Shrinker(of: unsafeRun, violating: .waits)
    let smallest = shrinking.smallest()
    var unlost = smallest
    unlost.dropped = DroppedMessages()
    let (less, more) = (try smallest.execute(tracing: true), try unlost.execute(tracing: true))
    #expect(less.violation?.rule == .waits && more.violation?.rule == .waits)
    let lost = smallest.dropped.numbers.count
    #expect(lost > 0)
    #expect(less.outcome.liveness.messageCount + 5 * lost < more.outcome.liveness.messageCount)
    let dropped = less.outcome.events.filter { $0.word == "dropped" }.compactMap(\.number)
    #expect(Set(dropped) == smallest.dropped.numbers)
    #expect(
      smallest.setupDescription.hasSuffix(
        lost == 1 ? ", 1 message lost" : ", \(lost) messages lost"))
    #expect(smallest.command.hasSuffix(" --faults many-elections --lose \(smallest.dropped)"))
  }

  @Test func `the same messages are lost every time`() {
    let runs = (1...2).map { _ in
      var shrinking = Shrinker(of: unsafeRun, violating: .waits)
      return shrinking.smallest()
    }
    #expect(runs[0].seed == runs[1].seed && runs[0].dropped == runs[1].dropped)
  }

  @Test func `what is lost, as a command line has it`() {
    #expect(DroppedMessages("9")?.numbers == [9])
    #expect(DroppedMessages("14,9,12-13")?.description == "9,12-14")
    #expect(DroppedMessages("3,4")?.description == "3-4")
    for text in ["", "9,", ",9", "0", "-1", "9-", "9-8", "1-2-3", "a", "1 2", "1-100001"] {
      #expect(DroppedMessages(text) == nil, "\(text)")
    }
  }

  @Test func `a promise that is kept leaves the run as it is`() {
    var shrinking = Shrinker(of: run, violating: .waits)
    let smallest = shrinking.smallest()
    #expect(smallest.seed == 9 && smallest.selection == nil)
  }

  @Test func `what is kept, as a command line has it`() {
    #expect(FaultSelection("7:2,5")?.description == "7:2,5")
    #expect(FaultSelection("7:5,2")?.description == "7:2,5")
    #expect(FaultSelection("7:none")?.description == "7:none")
    for text in ["", "7", "7:", ":2", "7:2,", "7:0", "7:-1", "7:a", "x:1", "7:1:2"] {
      #expect(FaultSelection(text) == nil, "\(text)")
    }
  }

  @Test func `the end of a plan is always kept`() {
    let plan = FragileScenario.random.faultPlan(servers: 3, seed: 1)
    let kept = FaultSelection(seed: 1, []).applied(to: plan)
    #expect(kept.faults == [FaultPlan.ScheduledFault(.seconds(2), .heal)])
    #expect(kept.end == plan.end)
  }
}

/// Something is wrong as soon as S2 is down.
private enum FragileScenario: String, ClusterScenario {
  case random

  static let chapter = 3
  static let properties = ElectionScenario.properties
  static let none = FragileScenario.random

  func faultPlan(servers count: Int, seed: UInt64) -> FaultPlan {
    FaultPlan([
      (.milliseconds(100), .pause(1)), (.milliseconds(150), .conditions(.unreliable)),
      (.milliseconds(200), .resume(1)), (.milliseconds(300), .crash(2)),
      (.milliseconds(350), .crash(3)), (.milliseconds(900), .isolate(1)), (.seconds(2), .heal),
    ])
  }

  func run(
    in scene: ClusterHarness, _ plan: FaultPlan
  ) async throws -> [String] {
    scene.cluster.schedule(plan)
    let isDown = await scene.cluster.wait(atMost: .seconds(1)) { $0.state(of: 2) == nil }
    if isDown { throw Rule.returns.violation("S2 is down.") }
    return []
  }
}
