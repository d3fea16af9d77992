internal import Contracts
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

/// 5.9: a file that takes another one's place.
extension DisksChecks {
  @Checks static var aNewFile: [Check] {
    Checks.all(calling: rewrites, section: "§5.2")

    // Kills: a new file without part of the state; saves that go on behind the old one.
    Check(
      "5.9.same-state", "The new file has the present state, and the next save goes on behind it."
    ) { runs in
      for count in 0...DiskScene<State>.requests.count {
        try runs.once { simulation in
          let scene = try await written(count, simulation)
          try await scene.server.rewrite()
          _ = try await open(
            scene.folder.contents.afterPowerCut(), expecting: [scene.known[count]],
            "After \(count) \(count == 1 ? "save" : "saves"), S1 wrote its file anew.", runs,
            in: simulation)
          await scene.learn(
            RequestVote(term: 99, candidateID: 3, lastLogIndex: 99, lastLogTerm: 98))
          try await scene.server.save()
          _ = try await open(
            scene.folder.contents.afterPowerCut(), expecting: [scene.known[count + 1]],
            "S1 wrote its file anew, and then saved a vote.", runs, in: simulation)
        }
      }
      try runs.once { simulation in
        let (scene, state) = try await aged(simulation)
        try await scene.server.rewrite()
        _ = try await open(
          scene.folder.contents.afterPowerCut(), expecting: [state],
          "S1 had long and many entries, and a vote for itself. It wrote its file anew.", runs,
          in: simulation)
      }
    }

    Check("5.9.shorter", "The new file has nothing but the present state.") { runs in
      try runs.once { simulation in
        let scene = try await DiskScene<State>.opened(on: DiskContents(), in: simulation)
        var first = 0
        for term in 1...40 {
          await scene.learn(RequestVote(term: Term(term), candidateID: 2))
          try await scene.server.save()
          if term == 1 { first = scene.size }
        }
        try await scene.server.rewrite()
        // Larger numbers may need more room than those of the first vote.
        try runs.expect(
          scene.size <= 2 * first + 16,
          "S1 had voted in 40 terms, and only the last vote matters.",
          [Fact("its files have", "\(scene.size) bytes")], reference: "about \(first) bytes")
      }
    }

    // Kills: a draft that was not synced; a name that was not synced; an old draft that is still
    // there; the file cut before the new one is whole; a disk that fails, and is not noticed.
    Check("5.9.power", "The power may go at any moment: there is the old file, or the new one.") {
      runs in
      for operation in 1...8 {
        try runs.once { simulation in
          let scene = try await written(4, simulation)
          scene.folder.troubles[scene.folder.operations + operation] = .fails
          var saved = 4
          do {
            try await scene.server.rewrite()
            saved = await scene.learn(DiskScene<State>.requests[4])
            try await scene.server.save()
          } catch { saved = 4 }
          _ = try await open(
            scene.folder.contents.afterPowerCut(),
            expecting: Array(scene.known[saved...]),
            "The disk failed at operation \(operation) of writing the file anew. "
              + (saved > 4 ? "S1 went on and saved, and" : "S1 threw, and")
              + " the power was cut.", runs, in: simulation)
        }
        for remains in [.nothing, .everything] + (1...6).map({ DiskContents.Remains.part($0) }) {
          try runs.once { simulation in
            let scene = try await written(4, simulation)
            scene.folder.troubles[scene.folder.operations + operation] = .powerCut
            simulation.spawn { try? await scene.server.rewrite() }
            await scene.scene.wait(until: simulation.now + .milliseconds(60))
            let happened =
              "The power was cut before operation \(operation) of writing the file anew."
            let next = try await open(
              scene.folder.contents.afterPowerCut(leaving: remains), expecting: [scene.known[4]],
              happened, runs, in: simulation)
            await next.learn(DiskScene<State>.requests[4])
            try await next.server.save()
            try await next.server.rewrite()
            _ = try await open(
              next.folder.contents.afterPowerCut(), expecting: [next.known[1]],
              happened + " S1 started, saved an entry, and wrote it anew once more.", runs,
              in: simulation)
          }
        }
      }
    }
  }

  private static var rewrites: String { "rewrite()" }
}

extension DiskScene {
  /// How many bytes all files have.
  fileprivate var size: Int { folder.contents.files.reduce(0) { $0 + $1.bytes.count } }
}
