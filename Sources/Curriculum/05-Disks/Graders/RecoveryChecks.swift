internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 5.6: what a server finds when it starts.
extension DisksChecks {
  @Checks static var recoveryChecks: [Check] {
    Checks.defaults(calling: openCall, section: "§5.2")

    // Kills: an error where there is no file yet.
    Check("5.6.new", "A server without files is a new one.") { runs in
      try runs.runOnce { simulation in
        _ = try await recover(
          from: DiskContents(), expecting: [PersistentState()], "The folder is empty.", runs,
          in: simulation)
      }
    }

    Check(
      "5.6.remembers", "A server starts with everything that it had saved, as a follower.",
      section: "Figure 2"
    ) { runs in
      for count in 1...DiskHarness<State>.requests.count {
        try runs.runOnce { simulation in
          let scene = try await makeHarness(saving: count, in: simulation)
          let again = try await recover(
            from: scene.folder.contents.withSyncedDirectory.afterPowerFailure(),
            expecting: [scene.states[count]],
            "After \(count) \(count == 1 ? "save" : "saves"), the power was cut.", runs,
            in: simulation)
          let report = await again.server.report
          try runs.expect(
            report.role == .follower && report.commitIndex == 0,
            "S1 has just started.", [Fact("S1", report.shortDescription)],
            reference: "a follower that knows of no commit")
        }
      }
      try runs.runOnce { simulation in
        let (scene, state) = try await makeHarnessWithLongLog(in: simulation)
        _ = try await recover(
          from: scene.folder.contents.withSyncedDirectory.afterPowerFailure(), expecting: [state],
          "S1 had saved long and many entries, and a vote for itself. Then the power was cut.",
          runs, in: simulation)
      }
    }

    // Kills: the torn end left in the file, so that the next record stands behind it.
    Check("5.6.torn-end", "After a torn end, a server goes on, and what it saves next can be read.")
    { runs in
      for count in [0, 2] {
        try runs.runOnce { simulation in
          let scene = try await makeHarness(saving: count, in: simulation)
          let before = scene.folder.contents.files
          await scene.deliver(DiskHarness<State>.requests[count])
          try await scene.server.save()
          let after = scene.folder.contents.files
          guard let changed = zip(before, after).first(where: { $0.bytes != $1.bytes }),
            changed.1.bytes.starts(with: changed.0.bytes)
          else { return }
          for length in changed.0.bytes.count...changed.1.bytes.count {
            var files = Dictionary(uniqueKeysWithValues: after.map { ($0.name, $0.bytes) })
            files[changed.1.name] = Array(changed.1.bytes[..<length])
            let happened =
              "The power was cut when \(length - changed.0.bytes.count) of "
              + "\(changed.1.bytes.count - changed.0.bytes.count) bytes were written."
            let next = try await recover(
              from: DiskContents(files), expecting: Array(scene.states[count...]), happened, runs,
              in: simulation)
            await next.deliver(DiskHarness<State>.requests[3])
            try await next.server.save()
            _ = try await recover(
              from: next.folder.contents.afterPowerFailure(), expecting: [next.states[1]],
              happened + " S1 started, saved a vote, and the power was cut again.", runs,
              in: simulation)
            if length % 8 > 0 { continue }
            for operation in 1...4 {
              try await recover(
                from: DiskContents(files), failingAt: operation, happened, runs, in: simulation)
            }
          }
        }
      }
    }

    // Kills: starting with what can be read; writing over the file; a new server where the disk
    // cannot be read.
    Check(
      "5.6.damage",
      "A server does not start from a damaged file, and leaves it as it is: a person may mend it."
    ) { runs in
      try runs.runOnce { simulation in
        let scene = try await makeHarness(saving: 4, in: simulation)
        let files = scene.folder.contents.files
        guard let file = files.max(by: { $0.bytes.count < $1.bytes.count }) else { return }
        let whole = Dictionary(uniqueKeysWithValues: files.map { ($0.name, $0.bytes) })
        func judge(
          _ files: [String: [UInt8]], isReadable: Bool = true, _ happened: String
        ) async throws {
          let next = DiskHarness<State>(simulation, on: DiskContents(files))
          next.folder.isReadable = { _ in isReadable }
          let isRefused = await Result.awaiting { try await next.server.open() }.isFailure
          let isUntouched = next.folder.contents.files.allSatisfy { files[$0.name] == $0.bytes }
          try runs.expect(
            isRefused && isUntouched,
            happened, [Fact("open", isRefused ? "throws, and has changed the file" : "returns")],
            reference: "it throws, and changes nothing")
        }
        // The last record may be taken for a torn one.
        for place in stride(from: 0, to: file.bytes.count / 2, by: 3) {
          var damaged = whole
          damaged[file.name]?[place] ^= 0x10
          try await judge(
            damaged, "In the middle of the file, a bit has flipped: in byte \(place).")
        }
        let change = Change.entries([DiskFixtures.entry(4, "x")], after: 99)
        let gap = await scene.server.visit { $0.record(of: change) }
        try await judge(whole.mapValues { $0 + gap }, "Entries are missing in the file.")
        try await judge(whole, isReadable: false, "The disk could not read the file.")
      }
    }

    // Kills: a new file whose name the disk does not know.
    Check(
      "5.6.name", "The file that a new server begins is there to stay: the disk knows its name."
    ) { runs in
      try runs.runOnce { simulation in
        let new = try await DiskHarness<State>.opened(on: DiskContents(), in: simulation)
        await new.deliver(DiskHarness<State>.requests[0])
        try await new.server.save()
        _ = try await recover(
          from: new.folder.contents.afterPowerFailure(), expecting: [new.states[1]],
          "A new server saved a vote, and then the power was cut.", runs, in: simulation)
      }
    }

    // Kills: a file that is gone for a moment.
    Check("5.6.again", "The power may go again while a server starts: it loses nothing by that.") {
      runs in
      for operation in 1...6 {
        try runs.runSeeds(6) { simulation in
          let scene = try await makeHarness(saving: 3, in: simulation)
          let next = DiskHarness<State>(simulation, on: scene.folder.contents)
          next.folder.faults[operation] = .powerFailure
          simulation.spawn { try? await next.server.open() }
          await scene.base.wait(until: simulation.now + .milliseconds(50))
          let remains = DiskContents.SurvivingWrites.partial(
            UInt64(simulation.randomInt(below: 1_000)))
          _ = try await recover(
            from: next.folder.contents.afterPowerFailure(leaving: remains),
            expecting: [scene.states[3]],
            "S1 started, and the power was cut before operation \(operation).", runs,
            in: simulation)
        }
      }
    }

    // Kills: a file that was read and not synced; a name that is synced by its first life only; a
    // disk that fails, and is not noticed.
    Check(
      "5.6.synced",
      "Where only the process ended, a server may read what the disk does not have yet. When open "
        + "returns, the disk has it."
    ) { runs in
      for operation in 1...8 {
        try runs.runOnce { simulation in
          let first = DiskHarness<State>(simulation)
          first.folder.faults[operation] = .powerFailure
          simulation.spawn {
            try? await first.server.open()
            await first.deliver(DiskHarness<State>.requests[0])
            try? await first.server.save()
          }
          await first.base.wait(until: simulation.now + .milliseconds(60))
          for failure in 1...4 {
            try await recover(
              from: first.folder.contents, failingAt: failure,
              "S1's process ended before operation \(operation) of its disk.", runs, in: simulation)
          }
          let next = try await recover(
            from: first.folder.contents, expecting: [PersistentState()] + first.states,
            "S1's process ended before operation \(operation).", runs, in: simulation)
          for place in 0...1 {
            if place == 1 { await next.deliver(DiskHarness<State>.requests[3]) }
            try await next.server.save()
            _ = try await recover(
              from: next.folder.contents.afterPowerFailure(), expecting: [next.states[place]],
              "S1's process ended before operation \(operation) of its disk. It started again, "
                + "saved, and then the power was cut.", runs, in: simulation)
          }
        }
      }
      try runs.runOnce { simulation in
        let scene = try await makeHarness(saving: 2, in: simulation)
        let files = scene.folder.contents.files
        guard files.count == 1, let file = files.first else { return }
        let disk = SimulatedFolder(DiskContents([file.name: []]), in: simulation)
        try await disk.append(file.bytes.dropLast(), to: file.name)
        // A server that writes a new file at each save has no torn ends.
        guard let next = try? await DiskHarness<State>.opened(on: disk.contents, in: simulation)
        else { return }
        try await next.server.save()
        _ = try await recover(
          from: next.folder.contents.afterPowerFailure(), expecting: next.states,
          "S1's process ended in the middle of a write. It started again, saved, and then the "
            + "power was cut.", runs, in: simulation)
      }
    }
  }

  private static var openCall: String { "open()" }

  /// The files of a server that has learnt and saved so many things.
  static func makeHarness(
    saving count: Int, in simulation: Simulation
  ) async throws -> DiskHarness<State> {
    let scene = try await DiskHarness<State>.opened(on: DiskContents(), in: simulation)
    for request in DiskHarness<State>.requests.prefix(count) {
      await scene.deliver(request)
      try await scene.server.save()
    }
    return scene
  }

  /// A server that has saved three long entries, more short ones than a message holds, and a vote
  /// for itself; and what it knows.
  static func makeHarnessWithLongLog(in simulation: Simulation) async throws -> (
    DiskHarness<State>, PersistentState
  ) {
    let scene = try await makeHarness(saving: 0, in: simulation)
    for term in [1, 2, 3] as [Term] {
      let texts = [String(repeating: "\(term)", count: 30_000)] + (1...400).map { "\($0)" }
      let log = await scene.base.log
      await scene.deliver(
        AppendEntries(
          term: term, leaderID: 2, prevLogIndex: log.lastIndex, prevLogTerm: log.lastTerm,
          entries: texts.map { DiskFixtures.entry(term, $0) }))
      if term == 3 { _ = await scene.server.becomeCandidate() }
      try await scene.server.save()
    }
    return (scene, await scene.server.report.persistent)
  }

  /// Has a server start from these files, and judges what it knows: the first of `known`, which was
  /// saved, or more, on the way to the last.
  static func recover(
    from contents: DiskContents, expecting known: [PersistentState], _ happened: String,
    _ runs: CheckContext, in simulation: Simulation
  ) async throws -> DiskHarness<State> {
    do {
      let scene = try await DiskHarness<State>.opened(on: contents, in: simulation)
      let state = scene.states[0]
      if known.contains(state) || (known.count > 1 && state.covers(0, of: known)) { return scene }
      throw runs.violation(
        happened, [Fact("S1 starts with", scene.states[0].shortDescription)],
        reference: known.shortDescription)
    } catch let finding as RuleViolation { throw finding } catch {
      throw runs.violation(
        happened, [Fact("open", "throws: \(error)")],
        reference: "it starts with " + known.shortDescription)
    }
  }

  /// Has a server start from these files while its disk fails once, at this operation. Where it
  /// goes on, it has to keep what it promises then.
  private static func recover(
    from contents: DiskContents, failingAt operation: Int, _ happened: String, _ runs: CheckContext,
    in simulation: Simulation
  ) async throws {
    let scene = DiskHarness<State>(simulation, on: contents)
    scene.folder.faults[operation] = .ioError
    do {
      try await scene.server.open()
      await scene.deliver(DiskHarness<State>.requests[3])
      try await scene.server.save()
    } catch { return }
    _ = try await recover(
      from: scene.folder.contents.afterPowerFailure(), expecting: scene.states,
      happened + " S1 started again, and its disk failed at operation \(operation). S1 went on and "
        + "saved a vote, and the power was cut.", runs, in: simulation)
  }
}
