internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 5.9: a file that takes another one's place.
extension DisksChecks {
  @Checks static var rewriteChecks: [Check] {
    Checks.defaults(calling: rewriteCall, section: "§5.2")

    // Kills: a new file without part of the state; saves that go on behind the old one.
    Check(
      "5.9.same-state", "The new file has the present state, and the next save goes on behind it."
    ) { runs in
      for count in 0...DiskHarness<State>.requests.count {
        try runs.runOnce { simulation in
          let scene = try await makeHarness(saving: count, in: simulation)
          try await scene.server.rewrite()
          _ = try await recover(
            from: scene.folder.contents.afterPowerFailure(), expecting: [scene.states[count]],
            "After \(count) \(count == 1 ? "save" : "saves"), S1 wrote its file anew.", runs,
            in: simulation)
          await scene.deliver(
            RequestVote(term: 99, candidateID: 3, lastLogIndex: 99, lastLogTerm: 98))
          try await scene.server.save()
          _ = try await recover(
            from: scene.folder.contents.afterPowerFailure(), expecting: [scene.states[count + 1]],
            "S1 wrote its file anew, and then saved a vote.", runs, in: simulation)
        }
      }
      try runs.runOnce { simulation in
        let (scene, state) = try await makeHarnessWithLongLog(in: simulation)
        try await scene.server.rewrite()
        _ = try await recover(
          from: scene.folder.contents.afterPowerFailure(), expecting: [state],
          "S1 had long and many entries, and a vote for itself. It wrote its file anew.", runs,
          in: simulation)
      }
    }

    Check("5.9.shorter", "The new file has nothing but the present state.") { runs in
      try runs.runOnce { simulation in
        let scene = try await DiskHarness<State>.opened(on: DiskContents(), in: simulation)
        var first = 0
        for term in 1...40 {
          await scene.deliver(RequestVote(term: Term(term), candidateID: 2))
          try await scene.server.save()
          if term == 1 { first = scene.byteCount }
        }
        try await scene.server.rewrite()
        // Larger numbers may need more room than those of the first vote.
        try runs.expect(
          scene.byteCount <= 2 * first + 16,
          "S1 had voted in 40 terms, and only the last vote matters.",
          [Fact("its files have", "\(scene.byteCount) bytes")], reference: "about \(first) bytes")
      }
    }

    // Kills: a draft that was not synced; a name that was not synced; an old draft that is still
    // there; the file cut before the new one is whole; a disk that fails, and is not noticed.
    Check("5.9.power", "The power may go at any moment: there is the old file, or the new one.") {
      runs in
      for operation in 1...8 {
        try runs.runOnce { simulation in
          let scene = try await makeHarness(saving: 4, in: simulation)
          scene.folder.faults[scene.folder.operationCount + operation] = .ioError
          var saved = 4
          do {
            try await scene.server.rewrite()
            saved = await scene.deliver(DiskHarness<State>.requests[4])
            try await scene.server.save()
          } catch { saved = 4 }
          _ = try await recover(
            from: scene.folder.contents.afterPowerFailure(),
            expecting: Array(scene.states[saved...]),
            "The disk failed at operation \(operation) of writing the file anew. "
              + (saved > 4 ? "S1 went on and saved, and" : "S1 threw, and")
              + " the power was cut.", runs, in: simulation)
        }
        for remains in [.nothing, .everything]
          + (1...6).map({ DiskContents.SurvivingWrites.partial($0) })
        {
          try runs.runOnce { simulation in
            let scene = try await makeHarness(saving: 4, in: simulation)
            scene.folder.faults[scene.folder.operationCount + operation] = .powerFailure
            simulation.spawn { try? await scene.server.rewrite() }
            await scene.base.wait(until: simulation.now + .milliseconds(60))
            let happened =
              "The power was cut before operation \(operation) of writing the file anew."
            let next = try await recover(
              from: scene.folder.contents.afterPowerFailure(leaving: remains),
              expecting: [scene.states[4]],
              happened, runs, in: simulation)
            await next.deliver(DiskHarness<State>.requests[4])
            try await next.server.save()
            try await next.server.rewrite()
            _ = try await recover(
              from: next.folder.contents.afterPowerFailure(), expecting: [next.states[1]],
              happened + " S1 started, saved an entry, and wrote it anew once more.", runs,
              in: simulation)
          }
        }
      }
    }
  }

  private static var rewriteCall: String { "rewrite()" }
}

extension DiskHarness {
  /// How many bytes all files have.
  fileprivate var byteCount: Int { folder.contents.files.reduce(0) { $0 + $1.bytes.count } }
}
