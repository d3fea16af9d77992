internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 10.3: when a change of the cluster may begin.
extension MembershipChecks {
  @Checks static var singleServerChanges: [Check] {
    Checks.defaults(calling: "mayChange(to: servers)", section: "dissertation, §4.1")

    mayChangeCheck("10.3.one", "A change adds one server or removes one.", expecting: true) {
      new, changes in
      changes == 1 && !new.isEmpty
    }
    mayChangeCheck(
      "10.3.no-more", "Two servers at once are one too many: there could be two majorities.",
      expecting: false
    ) { _, changes in changes > 1 }
    mayChangeCheck(
      "10.3.some", "A cluster never has no servers, and a change changes something.",
      expecting: false
    ) { new, changes in changes == 0 || new.isEmpty }

    // The mistake that was found in 2015: see the text.
    Check(
      "10.3.own-term", "A leader first commits an entry of its own term.",
      section: "chapter 10, One server at a time"
    ) { runs in
      try runs.play(State.self, after: LogFixture.all.filter { $0.servers.contains(1) }) {
        scene, past in
        // What it has committed in an earlier term of its own does not help either.
        for term in 10...11 {
          await scene.lead(withVotesOf: [2, 3, 4, 5])
          for new in [past.servers + [6], past.servers.dropLast()] as [[ServerID]] {
            try await expectMayChange(
              runs, scene, new, false,
              "S1 leads \(past.servers.namesOrNone) in term \(term). No entry of this term is committed."
            )
          }
          try await scene.server.save()
          await scene.acknowledge(from: past.servers)
          try await expectMayChange(
            runs, scene, past.servers + [6], true,
            "S1 leads \(past.servers.namesOrNone) in term \(term), and its whole log is committed.")
        }
      }
    }

    Check(
      "10.3.refused", "A client whose change can't begin is told so.", calling: "submit(command)"
    ) { runs in
      try runs.withServer(State.self, disk: DiskContents()) { scene in
        await scene.lead([1, 2, 3], committingOwnEntry: false)
        let outcome = TaskResults<Contracts.Outcome>()
        scene.simulation.spawn { outcome[1] = await scene.server.submit("servers 1 2") }
        await scene.wait(until: .milliseconds(50))
        try runs.expect(
          outcome[1] == .refused(leader: 1),
          "S1 has just been elected, and a client submitted “servers 1 2”.",
          [Fact("the client", outcome[1].map { "got \($0)" } ?? "is still waiting")],
          reference: "refused, with S1 as the leader")
      }
    }

    Check("10.3.one-by-one", "A change begins when the one before it is committed.") { runs in
      for (before, after, cuts) in [0, 2, 1_100].flatMap({
        [($0, 0, false), ($0, 2, false), ($0, 2, true)]
      }) {
        try runs.withServer(State.self, disk: DiskContents()) { scene in
          await scene.lead([1, 2, 3])
          await scene.propose(before)
          _ = await scene.requestChange(to: [1, 2])
          await scene.propose(after)
          try await scene.server.save()
          let (change, last) = (3 + before, 3 + before + after)
          for committed in 2...last where committed < 4 || committed > before {
            await scene.acknowledge(from: [2], upTo: LogIndex(committed))
            if cuts { await scene.takeSnapshot() }
            for new in committed < change ? allConfigurations : [[1, 2, 3]] {
              try await expectMayChange(
                runs, scene, new, committed >= change,
                "S1 leads with \(last) entries, of which \(committed) are committed. Entry "
                  + "\(change) is “servers 1 2”." + (cuts ? " S1 has just taken a snapshot." : ""))
            }
          }
        }
      }
    }
  }

  private static func expectMayChange(
    _ runs: CheckContext, _ scene: ServerHarness<State>, _ new: [ServerID], _ right: Bool,
    _ happened: String
  ) async throws {
    let mayChange = await scene.invoke(handler: "mayChange") { $0.mayChange(to: new) }
    try runs.expect(
      mayChange == right, happened, [Fact("mayChange(to: \(new.namesOrNone))", "\(mayChange)")],
      reference: "\(right)")
  }

  private static var allConfigurations: [[ServerID]] { [5, 4, 3, 2, 1].subsets }

  /// - Parameter applies: by a new list, and by how many servers it differs from the old one.
  private static func mayChangeCheck(
    _ id: String, _ sentence: String, expecting right: Bool,
    where applies: @escaping @Sendable (_ new: [ServerID], _ changes: Int) -> Bool
  ) -> Check {
    Check(id, sentence) { runs in
      // A leader that has just been removed may refuse every change.
      let lists: [[ServerID]] =
        [[1, 2, 3], [1, 2], [1], [4, 1, 3, 2]] + (right ? [] : [[2, 3]])
      for old in lists {
        try runs.withServer(State.self, servers: 4, disk: DiskContents()) { scene in
          var happened = "S1 leads a cluster of \(old.namesOrNone)."
          func ask(_ news: String) async throws {
            happened += " " + news
            for new in allConfigurations where applies(new, Set(new).symmetricDifference(old).count)
            {
              try await expectMayChange(runs, scene, new, right, happened)
            }
          }
          await scene.lead(old)
          try await ask("It has committed an entry of its term.")
          await scene.takeSnapshot()
          try await ask("Then it took a snapshot.")
          await scene.propose(2)
          try await ask("Two commands of clients are under way.")
        }
      }
    }
  }
}
