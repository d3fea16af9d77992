internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 9.5: a snapshot is on the disk before the log loses what is in it.
extension SnapshotsChecks {
  private static var powerFailureOutcomes: [DiskContents.SurvivingWrites] {
    [.nothing, .everything, .partial(1), .partial(2)]
  }

  @Checks static var persistingSnapshots: [Check] {
    Checks.defaults(calling: "save()", section: "§7; dissertation, §5.1")

    Check("9.5.saved", "When `save` returns, the disk has the snapshot, and the log after it.") {
      runs in
      try runs.withServer(State.self, disk: DiskContents(), seeds: 60) { scene in
        try await scene.runRandomSaves { happened, state in
          let disk = scene.folder?.contents.withSyncedDirectory.afterPowerFailure(leaving: .nothing)
          let saved = await scene.server.recoverableStates(on: disk ?? DiskContents())
          try runs.expect(
            saved.contains(where: state.isEquivalent), happened,
            [
              scene.filesFact, Fact("these have", saved.last?.durableSummary ?? "no log that fits"),
            ],
            reference: state.durableSummary)
        }
      }
    }

    diskFaultCheck(
      "9.5.order", .powerFailure, "Until the snapshot is on the disk, the old log stays there.")
    diskFaultCheck(
      "9.5.failed", .ioError, "If the snapshot cannot be saved, the log stays as it is.")

    // Kills: a log that is written with what the server knows later, when the snapshot on the disk
    // is an older one.
    Check("9.5.at-once", "Entries and snapshots may come while others are being saved.") { runs in
      try runs.withServer(State.self, disk: DiskContents(), seeds: 60) { scene in
        let simulation = scene.simulation
        let known = TaskResults<PersistentState>()
        for number in 1...8 {
          await scene.follow(upTo: 3 * number + 2, applying: 3 * number)
          if simulation.randomInt(below: 2) == 0 { await scene.takeSnapshot() }
          let state = await scene.persistent
          simulation.spawn {
            if (try? await scene.server.save()) != nil { known[number] = state }
          }
          await scene.wait(
            until: simulation.now + .microseconds(simulation.randomInt(below: 6_000)))
          guard let saved = known.inOrder.last else { continue }
          let isThere = await scene.isDurable(
            saved, leaving: powerFailureOutcomes[simulation.randomInt(below: 4)])
          try runs.expect(
            isThere,
            "Several calls of `save` were under way. One had returned, and then S1 lost "
              + "its power.",
            [
              Fact("it had to be there", "everything up to entry \(saved.log.lastIndex)"),
              scene.filesFact,
            ], reference: "all of that")
        }
      }
    }

    // Kills: a server that saves a snapshot, and does not look at what is committed then.
    Check("9.5.commits", "After a save, a leader looks at what its disk has, as in chapter 5.") {
      runs in
      try runs.withServer(State.self, servers: 1, disk: DiskContents()) { scene in
        await scene.makeLeader()
        for number in 1...2 {
          await scene.invoke(handler: "propose") { _ = $0.propose("put k1 new") }
          if number == 2 { await scene.takeSnapshot() }
          try await scene.server.save()
        }
        let index = await scene.server.report.commitIndex
        try runs.expect(
          index == 2, "S1 leads alone. It saved its second entry together with a snapshot.",
          [Fact("its commitIndex", "\(index)")], reference: "2")
      }
    }

    Check("9.5.own-disk", "While it saves, a leader counts itself only for what its disk has.") {
      runs in
      for isCut in [true, false] {
        try runs.withServer(State.self, disk: DiskContents()) { scene in
          try await scene.saveSnapshot(andEntriesUpTo: 8, applying: 6)
          await scene.makeLeader()
          await scene.invoke(handler: "propose") { _ = $0.propose("put k1 new") }
          if isCut { await scene.takeSnapshot() }
          let (state, request) = (await scene.persistent, await scene.server.entries(for: 2))
          scene.simulation.spawn { try? await scene.server.save() }
          for _ in 1...500 where await scene.server.report.commitIndex == 6 {
            await scene.wait(until: scene.simulation.now + .microseconds(100))
            await scene.server.receive(
              AppendEntries.Reply(term: request.term, success: true), from: 2, to: request)
          }
          let isSaved = await scene.isDurable(state)
          try runs.expect(
            isSaved,
            "S1 leads three servers. While it saved a new entry\(isCut ? " and a snapshot" : ""), "
              + "S2 confirmed the entry, and S1 committed it.",
            [Fact("it was on", "S2's disk only")], reference: "two disks")
        }
      }
    }

    Check("9.5.once", "A snapshot that the disk has is not written again.") { runs in
      try runs.withServer(State.self, disk: DiskContents()) { scene in
        try await scene.saveSnapshot(andEntriesUpTo: 8, applying: 3)
        await scene.follow(upTo: 9, applying: 3)
        let done = TaskResults<String>()
        scene.folder?.onOperation = { name, _ in
          if name.hasPrefix("writing snapshot") { done[1] = name }
        }
        try await scene.server.save()
        try runs.expect(
          done[1] == nil, "S1 had saved its snapshot. Then it saved one more entry.",
          [Fact("its disk was", done[1] ?? "")], reference: "writing only the log")
      }
    }

    boundedLogCheck("9.5.takes-it", "A server that saves takes a snapshot where one is due.") {
      try await $0.server.save()
    }
  }

  /// S1 has saved a snapshot and eight entries. It takes another snapshot, gets two more entries,
  /// and saves again. At one of the operations of that save, the disk fails, or has no power.
  private static func diskFaultCheck(
    _ id: String, _ trouble: SimulatedFolder.OperationFault, _ sentence: String
  ) -> Check {
    Check(id, sentence) { runs in
      for remains in powerFailureOutcomes {
        for operation in 1...20 {
          try runs.withServer(State.self, disk: DiskContents()) { scene in
            try await scene.saveSnapshot(andEntriesUpTo: 8, applying: 6)
            let before = await scene.persistent
            guard let folder = scene.folder else { return }
            await scene.takeSnapshot()
            await scene.follow(upTo: 10, applying: 6)
            let start = folder.operationCount
            folder.faults[start + operation] = trouble
            let (answers, ends) = (TaskResults<Bool>(), TaskResults<Int>())
            scene.simulation.spawn {
              answers[1] = (try? await scene.server.save()) != nil
              ends[1] = folder.operationCount
              // What the system could not write may be gone: no later save may return.
              answers[2] = (try? await scene.server.save()) != nil
            }
            await scene.wait(until: scene.simulation.now + .milliseconds(200))
            // It may have been over by then.
            guard ends[1] ?? .max >= start + operation, folder.operationCount >= start + operation
            else { return }
            var isThere = await scene.isDurable(before, leaving: remains)
            for disk in folder.contents.variantsWithOneRename where isThere {
              isThere = await scene.server.recoverableStates(on: disk).contains {
                $0.includes(before)
              }
            }
            try runs.expect(
              isThere && !answers.inOrder.contains(true),
              "S1 had saved eight entries. Then it saved a snapshot up to 6, and at operation "
                + "\(operation) of its disk "
                + (trouble == .ioError ? "the disk failed." : "the power failed."),
              [
                Fact("`save`", answers.inOrder.contains(true) ? "returned" : "did not return"),
                scene.filesFact,
              ],
              reference: "the eight entries, in the log or in a snapshot, and no `save` returns")
          }
        }
      }
    }
  }
}

extension ServerHarness where State: SnapshotsChapter {
  /// The files of S1 as a power cut would leave them.
  fileprivate var filesFact: Fact {
    let files = disk().files.map { "\($0.name): \($0.bytes.count) bytes" }
    return Fact("on the disk", files.isEmpty ? "no files" : files.joined(separator: ", "))
  }
}
