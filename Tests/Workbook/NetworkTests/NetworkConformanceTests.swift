import Contracts
import Foundation
import Grading
import Platform
import Raft
import Simulator
import TestSupport
import Testing

@testable import SimulatedTesting

/// Tests that every `Network` treats a canceled task as the real one does.
///
/// A fake that still delivered for such a task would hide any bug that cancels one by accident.
@Suite(.exclusive) struct NetworkConformanceTests {
  @Test(arguments: NetworkKind.allCases)
  func `a canceled task sends nothing`(kind: NetworkKind) throws {
    let (ending, hasSent) = try run(kind) { subject, simulation in
      let ending = SharedVariable<String?>(nil)
      simulation.spawn {
        withUnsafeCurrentTask { $0?.cancel() }
        ending.value = await subject.ending()
      }
      await simulation.waitUntilIdle()
      let promptEnding: String? = ending.value
      try await simulation.clock.sleep(for: .milliseconds(100))
      return (promptEnding, subject.hasSent?())
    }
    #expect(ending == "CancellationError")
    #expect(hasSent != true)
  }

  @Test(arguments: NetworkKind.allCases)
  func `canceling a task ends its wait at once, but doesn't recall its request`(kind: NetworkKind)
    throws
  {
    let (endings, hasSent) = try run(kind) { subject, simulation in
      let ending = SharedVariable<String?>(nil)
      let task = simulation.spawn { ending.value = await subject.ending() }
      await simulation.waitUntilIdle()
      let before: String? = ending.value
      task.cancel()
      await simulation.waitUntilIdle()
      let endings: [String?] = [before, ending.value]
      try await simulation.clock.sleep(for: .milliseconds(100))
      return (endings, subject.hasSent?())
    }
    // With no peers to wait for, a request times out before it can be canceled.
    #expect(
      endings == (kind == .none ? ["RPCTimeout", "RPCTimeout"] : [nil, "CancellationError"]))
    #expect(hasSent != false)
  }

  @Test func `every network in the repository is tested`() throws {
    var names: Set<String> = []
    for folder in ["Sources", "Solutions", "Tests/Support"] {
      let root: URL = .repositoryRoot.appendingPathComponent(folder)
      for path in try FileManager.default.subpathsOfDirectory(atPath: root.path)
      where path.hasSuffix(".swift") {
        let text = try String(contentsOf: root.appendingPathComponent(path), encoding: .utf8)
        for line in text.split(separator: "\n") where line.contains("Network") {
          let match = line.firstMatch(
            of: /(?:class|struct|actor|extension) (\w+): (?:\w+, )*Network\b/)
          if let match { names.insert(String(match.1)) }
        }
      }
    }
    #expect(names == Set(NetworkKind.allCases.map(\.typeName)))
  }

  private func run<Value: Sendable>(
    _ kind: NetworkKind,
    _ body: @escaping @Sendable (NetworkSubject, Simulation) async throws -> Value
  ) throws -> Value {
    // The networks for learners' tests find their simulation here.
    let run = SimulatedRun(seed: 1, isTrial: false)
    SimulatedRun.active.withLock { $0 = run }
    defer { SimulatedRun.active.withLock { $0 = nil } }
    return try run.simulation.run { try await body(kind.makeSubject(in: $0), $0) }
  }
}
