internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 9.5: `persist` calls that overlap, with or without anything new, while the disk may fail.
extension DiskHistory {
  private struct Call {
    let number: Int
    let state: PersistentState
    /// Returns the disk at the moment when `persist` returned, or nil if it threw.
    let task: Task<DiskContents?, Never>
  }

  static var overlapChecks: [Check] {
    [false, true].map { hasFault in
      .randomHistories(
        step: "9.5",
        "However `persist` calls overlap or fail, one that returns has made its state durable.",
        call: Check.wholeServer, count: hasFault ? 30 : 15, length: 10
      ) { history in
        var run = Self(history)
        try await run.overlapCalls(hasFault: hasFault)
      }
    }
  }

  private mutating func overlapCalls(hasFault: Bool) async throws {
    var setup = history.setup
    if hasFault { folder.faults[setup.int(in: 1...10)] = .ioError }
    folder.onFault = { [history] _ in history.record("the disk reports an error") }
    await perform(.vote)
    var calls: [Call] = []
    for var rng in history.events {
      for _ in 0..<rng.pick(0, 1, 3) {
        await perform(rng.pick(.vote, .put, .put, .apply, .compact))
      }
      calls.append(await startCall(number: calls.count + 1))
      await harness.wait(for: .microseconds(rng.pick(1, 100, 3_000)))
    }
    for call in calls { _ = await call.task.value }
    for call in calls { try await expectDurable(call) }
  }

  private func startCall(number: Int) async -> Call {
    let state = await harness.persistentState
    let task = Task<DiskContents?, Never> { [history, folder, server = harness.server] in
      history.record("`persist` call \(number) starts")
      let didReturn = (try? await server.persist()) != nil
      history.record("`persist` call \(number) \(didReturn ? "returns" : "throws")")
      return didReturn ? folder.contents : nil
    }
    return Call(number: number, state: state, task: task)
  }

  private func expectDurable(_ call: Call) async throws {
    guard
      let contents = Situation.reached("an overlapping call returns", with: await call.task.value)
    else { return }
    let disk = contents.withSyncedDirectory.afterPowerFailure()
    let states = await harness.server.recoverableStates(from: disk)
    // As in step 5.11, a higher term supersedes the call's state.
    let isDurable = states.contains {
      $0.includes(call.state) || $0.currentTerm > call.state.currentTerm
    }
    guard !isDurable else { return }
    try await reportLoss(
      of: call.state, on: disk, folder.hasFailed ? .failed : .overlaps,
      "`persist` call \(call.number) returned before its state was durable.")
  }
}

extension RandomHistory.Property {
  fileprivate static let overlaps: Self = Self(
    "Calls to `persist` can overlap. Each returns only when its state is durable, even if it has "
      + "nothing new to write.", section: "chapter 5, step 5.5", under: [.concurrentPersists],
    in: "persist")
}
