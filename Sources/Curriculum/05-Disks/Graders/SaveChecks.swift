internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 5.5: what the disk has when `save` returns, whatever else happens meanwhile.
extension DisksChecks {
  @Checks static var saveChecks: [Check] {
    Checks.defaults(calling: "save()", section: "§5.2")

    // Kills: writing without syncing; syncing before writing; saving only some of the state.
    Check(
      "5.5.on-disk", "When save returns, the disk has everything that the server knew at the call.",
      section: "Figure 2"
    ) { runs in
      try runs.runOnce { simulation in
        let scene = DiskHarness<State>(simulation)
        for request in DiskHarness<State>.requests {
          let place = await scene.deliver(request)
          try await scene.save(place + 1)
          if await scene.isDurable(place) { continue }
          throw runs.violation(
            "S1 saved, and then the power was cut.", await scene.facts(at: place),
            reference: scene.states[place].shortDescription)
        }
        // Later on, it is still so.
        for number in 1...300 {
          let place = await scene.deliver(
            AppendEntries(
              term: 14, leaderID: 2, prevLogIndex: LogIndex(number - 1),
              prevLogTerm: number == 1 ? 0 : 14,
              entries: [DiskFixtures.entry(14, "put a \(number)")]))
          try await scene.server.save()
          if number < 290 { continue }
          if await scene.isDurable(place) { continue }
          throw runs.violation(
            "S1 had saved \(number) entries, one after the other, and then the power was cut.",
            await scene.facts(at: place), reference: scene.states[place].shortDescription)
        }
        // A save whose caller is cancelled may throw. If it returns, it has saved.
        let place = await scene.deliver(AppendEntries(term: 15, leaderID: 2))
        let cancelled = Task { try await scene.server.save() }
        cancelled.cancel()
        guard case .success = await cancelled.result, await !scene.isDurable(place) else { return }
        throw runs.violation(
          "A cancelled task called save, which returned. Then the power was cut.",
          await scene.facts(at: place), reference: scene.states[place].shortDescription)
      }
    }

    // Kills: changes compared with a state that another save is still writing; "nothing has
    // changed, so there is nothing to wait for".
    Check(
      "5.5.at-once",
      "While one save waits for the disk, the server goes on, and saves again. Each save holds, "
        + "also one that has nothing new to write.", section: "chapter 2, reentrancy"
    ) { runs in
      try runs.runSeeds(40) { simulation in
        let scene = DiskHarness<State>(simulation)
        let saves = TaskResults<RuleViolation>()
        var tasks: [Task<Void, any Error>] = []
        for request in DiskHarness<State>.requests {
          let place = await scene.deliver(request)
          // Every second save has nothing new, and so has each that begins when one has returned.
          for number in [2 * place + 1, 2 * place + 2] {
            tasks.append(
              Task {
                for _ in 1...2 {
                  try await scene.save(number)
                  if await scene.isDurable(place) { continue }
                  saves[number] = runs.violation(
                    "Several saves were under way. Save \(number) returned, and the power was cut.",
                    await scene.facts(at: place), reference: scene.states[place].shortDescription)
                }
              })
            await scene.base.wait(
              until: simulation.now + .microseconds(simulation.randomInt(below: 1_500)))
            if let finding = saves.inOrder.first { throw finding }
          }
        }
        for task in tasks {
          try await task.value
          if let finding = saves.inOrder.first { throw finding }
        }
      }
    }

    // Kills: a file that is emptied before it is written anew.
    Check(
      "5.5.under-way",
      "While a save is under way, the disk keeps what was saved before: the power may go now."
    ) { runs in
      for operation in 1...6 {
        for remains in [.everything] + (1...6).map({ DiskContents.SurvivingWrites.partial($0) }) {
          try runs.runOnce { simulation in
            let scene = DiskHarness<State>(simulation)
            await scene.deliver(DiskHarness<State>.requests[1])
            try await scene.server.save()
            scene.folder.faults[scene.folder.operationCount + operation] = .powerFailure
            await scene.deliver(DiskHarness<State>.requests[2])
            simulation.spawn { try? await scene.server.save() }
            await scene.base.wait(until: simulation.now + .milliseconds(60))
            let state = await scene.durableState(leaving: remains)
            if let state, state.covers(0, of: scene.states) { return }
            throw runs.violation(
              "S1 had saved, and was saving again. The power was cut before operation \(operation) "
                + "of this save.",
              [
                Fact("S1 had saved", scene.states[0].shortDescription),
                Fact(
                  "after the power cut", state?.shortDescription ?? "a file that cannot be read"),
              ])
          }
        }
      }
    }

    // Kills: an error that is swallowed; a second try, whose sync succeeds and proves nothing; a
    // save that was under way beside the one that failed.
    Check(
      "5.5.fails",
      "Where the disk fails, save throws, and so does every later one. The next sync may succeed, "
        + "and what was lost stays lost."
    ) { runs in
      for operation in 1...8 {
        try runs.runSeeds(8) { simulation in
          let scene = DiskHarness<State>(simulation)
          scene.folder.faults[operation] = .ioError
          // How many saves of each caller have returned, one after the other.
          var callers: [(isLate: Bool, task: Task<Int, Never>)] = []
          for request in DiskHarness<State>.requests.prefix(4) {
            let place = await scene.deliver(request)
            let task = Task {
              for count in 0..<2 {
                do { try await scene.save(place + 1) } catch { return count }
              }
              return 2
            }
            callers.append((scene.folder.hasFailed, task))
            await scene.base.wait(
              until: simulation.now + .microseconds(simulation.randomInt(below: 4_000)))
          }
          var hasThrown = false
          for (place, caller) in callers.enumerated() {
            let count = await caller.task.value
            hasThrown = hasThrown || count < 2
            if count == 0 { continue }
            if await scene.isDurable(place) { continue }
            throw runs.violation(
              "The disk failed once, at operation \(operation). Save \(place + 1) returned as if "
                + "nothing had happened: it "
                + (caller.isLate ? "began after that." : "was under way already."),
              await scene.facts(at: place), reference: "it throws")
          }
          await scene.deliver(DiskHarness<State>.requests[4])
          guard hasThrown, await !Result.awaiting({ try await scene.save(5) }).isFailure
          else { return }
          throw runs.violation(
            "The disk failed once, at operation \(operation), and a save threw.",
            [Fact("the next save", "returned")], reference: "it throws, too")
        }
      }
    }
  }
}

extension Result where Failure == any Error {
  /// What `body` returns or throws.
  static func awaiting(
    isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Success
  ) async -> Result {
    do { return .success(try await body()) } catch { return .failure(error) }
  }

  var isFailure: Bool { if case .failure = self { true } else { false } }
}
