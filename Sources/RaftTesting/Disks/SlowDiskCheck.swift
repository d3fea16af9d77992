package import Contracts
package import Grading
internal import Raft
internal import Simulator

extension DisksChapter {
  /// Returns a check that notes when a follower's saves queue up behind a slow disk.
  package static func keepsUpWithSlowDisk(rule id: String) -> Check {
    Check(id, "A save doesn't wait for later changes.", calling: "save()") { runs in
      try runs.withServer(Self.self, disk: DiskContents()) { scene in
        scene.folder?.syncLatency = 20_000...20_000
        let isSaved = TaskResults<Bool>()
        for index in 1...100 {
          await scene.deliver(
            AppendEntries(
              term: 1, leaderID: 2, prevLogIndex: LogIndex(index - 1),
              prevLogTerm: index == 1 ? 0 : 1, entries: [LogEntry(term: 1, command: "no-op")]))
          scene.simulation.spawn { isSaved[index] = (try? await scene.server.save()) != nil }
          await scene.wait(until: scene.simulation.now + .milliseconds(5))
        }
        try runs.expect(isSaved[70] == true, "After 150 ms, a save was still waiting for the disk.")
      }
    }.advising(
      "if entries arrive faster than the disk syncs, your saves queue up and replies get later and "
        + "later. A save can return as soon as `saved` covers what it was called for (step 5.11).")
  }
}
