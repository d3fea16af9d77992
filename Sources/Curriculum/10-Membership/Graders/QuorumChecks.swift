internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 10.2: who counts, in elections and for commits.
extension MembershipChecks {
  @Checks static var quorums: [Check] {
    Checks.defaults(calling: "advanceCommitIndex()", section: "dissertation, §4.1")

    quorumCheck("10.2.more-than-half", "A majority is more than half of the servers.") { $0 }
    quorumCheck("10.2.strangers", "Only servers of the cluster count, whoever else says yes.") {
      _ in
      [1, 2, 3, 4, 5, 6]
    }
    commitCheck(
      "10.2.commits", "An entry is committed when a majority of the servers has it.",
      configurations.filter { $0.contains(1) })
    commitCheck(
      "10.2.removed", "A leader that the last entry has removed does not count itself.",
      configurations.filter { !$0.contains(1) })
    commitCheck(
      "10.2.newcomer", "A server that only gets the log does not count.", configurations,
      others: [7, 8])
    commitCheck(
      "10.2.own-disk", "The leader counts itself for what its own disk has.", configurations,
      unsaved: 3)

    // Kills: entries of an earlier term that are committed because a majority has them.
    Check(
      "10.2.own-term", "Only a leader counts, and only for an entry of its own term.",
      section: "§5.4.2"
    ) { runs in
      try runs.withServer(State.self, disk: DiskContents()) { scene in
        await scene.follow(["put x 1", "put x 2"])
        await scene.makeLeader()
        try await scene.server.save()
        await scene.acknowledge(from: [2, 3], upTo: 2)
        let early = await scene.server.report.commitIndex
        await scene.acknowledge(from: [2])
        let late = await scene.server.report
        try runs.expect(
          early == 0 && late.commitIndex == late.log.lastIndex,
          "S1 leads. All have two entries of earlier terms. Later, S2 has S1's first entry, too.",
          [
            Fact("at first, S1 had committed", "up to \(early)"),
            Fact("later", "up to \(late.commitIndex)"),
          ], reference: "nothing at first, and later everything")
        await scene.propose(1)
        await scene.acknowledge(from: [2])
        await scene.followS3(after: 3)
        try await scene.server.save()
        let last = await scene.server.report.commitIndex
        try runs.expect(
          last == 3,
          "S2 had confirmed S1's entry 4. Then S3 led, and S1 saved another entry in its place.",
          [Fact("S1 has committed", "up to \(last)")], reference: "up to 3")
      }
    }

    Check(
      "10.2.votes", "A candidate needs a majority of its configuration, which may not include it.",
      calling: "receive(reply, from: peer, to: request)"
    ) { runs in
      for servers in configurations {
        for voters in ([2, 3, 7] as [ServerID]).subsets {
          try runs.withServer(State.self) { scene in
            await scene.follow([Command(servers: servers)])
            await scene.lead(withVotesOf: voters)
            let role = await scene.server.report.role
            let expected: Role = ([1] + voters).isQuorum(of: [servers]) ? .leader : .candidate
            try runs.expect(
              role == expected,
              "S1's configuration is \(servers.namesOrNone), and it got the votes of \(voters.namesOrNone).",
              [Fact("S1 is", role.rawValue)], reference: expected.rawValue)
          }
        }
      }
    }

    Check(
      "10.2.never-back", "What is committed stays so, also if the next list's majority has less.",
      preparing: { try $0.withServer(State.self) { _ = await $0.server.mayChange(to: [1, 3]) } },
      { runs in
        try runs.withServer(State.self, disk: DiskContents()) { scene in
          await scene.lead([1, 2, 3])
          await scene.propose(4)
          try await scene.server.save()
          await scene.acknowledge(from: [2])
          _ = await scene.requestChange(to: [1, 3])
          let index = await scene.server.report.commitIndex
          try runs.expect(
            index == 6, "S1 and S2 had six entries, and S3 had two. S1 led, and removed S2.",
            [Fact("S1 has committed", "up to \(index)")], reference: "up to 6")
        }
      })
  }

  /// Clusters of every size, with S1 and without it.
  private static var configurations: [[ServerID]] {
    [3, 4, 5, 2, 1, 6].map { (1...$0).map { ServerID($0) } } + [
      [2, 3], [2, 3, 4], [2], [5, 3, 1],
    ]
  }

  /// - Parameter voters: of a cluster's servers, all that may say yes.
  private static func quorumCheck(
    _ id: String, _ sentence: String, voters: @escaping @Sendable ([ServerID]) -> [ServerID]
  ) -> Check {
    Check(id, sentence, calling: "isMajority(voters)") { runs in
      for servers in configurations {
        try runs.withServer(State.self) { scene in
          await scene.follow([Command(servers: servers)])
          try await expectQuorums(
            runs, scene, of: [servers], among: voters(servers),
            "The last list in S1's log has \(servers.namesOrNone). It is not committed.")
        }
      }
    }
  }

  /// Asks S1 about every choice of voters: a majority has more than half of each list.
  static func expectQuorums(
    _ runs: CheckContext, _ scene: ServerHarness<State>, of lists: [[ServerID]],
    among all: [ServerID],
    _ happened: String
  ) async throws {
    for voters in all.subsets {
      let said = await scene.server.isMajority(Set(voters))
      let right = voters.isQuorum(of: lists)
      try runs.expect(
        said == right, happened, [Fact("isMajority of \(voters.namesOrNone)", "\(said)")],
        reference: "\(right)")
    }
  }

  /// S1 leads with a list that is not committed, and has entries of its own. Servers confirm some
  /// of these, as chance wants it.
  ///
  /// - Parameters:
  ///   - others: servers that confirm entries, and are not in the list.
  ///   - unsaved: how many more entries S1 has that are not on its disk.
  ///   - nextLists: lists of which one counts, too, beside each of `lists`.
  static func commitCheck(
    _ id: String, _ sentence: String, _ lists: [[ServerID]], others: [ServerID] = [],
    unsaved: Int = 0, next nextLists: [[ServerID]] = [[]]
  ) -> Check {
    Check(id, sentence, calling: "advanceCommitIndex()") { runs in
      for (servers, next) in nextLists.flatMap({ next in lists.map { ($0, next) } }) {
        // With two lists, S1 is in one of them: otherwise it could not have been elected.
        guard next.isEmpty || (servers + next).contains(1) else { continue }
        let founders = next.isEmpty ? nil : servers
        try runs.withServer(
          State.self, servers: 8, disk: DiskContents(), founders: founders, seeds: 8
        ) {
          scene in
          let list = Command(servers, next: next)
          let peers = (servers + next).filter { $0 != 1 } + others
          // At first, its disk has many entries that are overwritten then.
          await scene.follow(Array(repeating: "no-op", count: 12))
          try await scene.server.save()
          await scene.followS3(after: 0, with: list)
          await scene.lead(withVotesOf: peers)
          await scene.propose(3)
          let saves = unsaved == 0 || scene.simulation.randomInt(below: 3) > 0
          if saves { try await scene.server.save() }
          var held: [ServerID: LogIndex] = [1: saves ? await scene.log.lastIndex : 0]
          await scene.propose(unsaved)
          for peer in [1] + peers.reversed() + peers {
            let index = LogIndex(2 + scene.simulation.randomInt(below: 4 + unsaved))
            if peer != 1 { held[peer] = max(held[peer] ?? 0, index) }
            await scene.acknowledge(from: [peer], upTo: index)
            let report = await scene.server.report
            // The second list may follow as soon as both are committed.
            if report.log.entries.last?.command.servers != nil { return }
            let right =
              held.values.filter { index in
                held.filter { $0.value >= index }.map(\.key).isQuorum(of: [servers, next])
              }.max() ?? 0
            try runs.expect(
              report.commitIndex == right && report.lastApplied == right,
              "S1 leads with “\(list)”. Its entries 2 to \(report.log.lastIndex) are "
                + "of its own term.",
              held.sorted { $0.key < $1.key }.map {
                Fact("\($0)'s disk has", "S1's log up to \($1)")
              }
                + [
                  Fact("committed, applied", "up to \(report.commitIndex), \(report.lastApplied)")
                ],
              reference: "both up to \(right)")
          }
        }
      }
    }
  }
}
