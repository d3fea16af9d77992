internal import ClusterTools
internal import Contracts
internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform
internal import Synchronization

/// What snapshots save a server, and what they cost its clients (chapter 9).
extension Bench {
  func snapshots() async throws -> [Metric] { try await longRunningServer() + [snapshotStall()] }

  /// Overwrites a small set of keys many times, then measures disk usage and restart time.
  private func longRunningServer() async throws -> [Metric] {
    try await withCluster(of: 3, Curriculum.withSnapshots[0]) { fleet in
      let line = Workload(clients: 100, pipelineDepth: 16, count: 200_000, keys: 1_000)
      let writes = try await benchmark(line, on: fleet).perSecond
      guard let server = fleet.statuses.first(where: { !$0.isLeader }), let store = server.snapshot
      else { throw WorkbookError("No server has taken a snapshot.") }
      try await fleet.kill(server.server)
      let disk = try size(of: fleet.plan.folder.appendingPathComponent("S\(server.server)"))
      let start = ContinuousClock.now
      try await fleet.restart(server.server)
      let time = ContinuousClock.now - start
      return [
        Metric("200,000 writes to 1,000 keys", .rate(writes)),
        Metric(
          "a server's disk usage after those writes",
          .ratio(Double(disk) / Double(store.bytes), to: "the snapshot"),
          .init(number: Double(disk) / 1_000, unit: "kB"), target: .atMost(3)),
        Metric("restart until it accepts requests", .seconds(time)),
      ]
    }
  }

  /// How many bytes the files in a folder have.
  private func size(of folder: URL) throws -> Int {
    let files = try FileManager.default.contentsOfDirectory(
      at: folder, includingPropertiesForKeys: [.fileSizeKey])
    return try files.reduce(0) {
      $0 + (try $1.resourceValues(forKeys: [.fileSizeKey]).fileSize ?? 0)
    }
  }

  /// Two of three servers take snapshots of 10 MB, and send one to the third, which starts late:
  /// the longest that a client waits meanwhile.
  private func snapshotStall() async throws -> Metric {
    try await withCluster(of: 3, Curriculum.withSnapshots[0], holdsBackLastServer: true) { fleet in
      let fill = Workload(
        clients: 10, pipelineDepth: 16, valueSize: 1_000, count: 60_000, keys: 10_000)
      _ = try await benchmark(fill, on: fleet)
      let threads = ClientThreads()
      let longest = Mutex(Duration.zero)
      threads.start(1) { _ in
        let client = StoreClient(ports: fleet.clientPorts)
        while threads.shouldContinue {
          let start = ContinuousClock.now
          let write = KeyValue.Operation.put(key: "pause", value: "none")
          while client.run(write, timeout: .seconds(10)) != .answered(.done) {
            client.moveToNextServer()
          }
          longest.withLock { $0 = max($0, ContinuousClock.now - start) }
        }
      }
      // Until the next snapshot is due.
      _ = try await benchmark(
        Workload(clients: 1, pipelineDepth: 16, valueSize: 1_000, count: 25_000), on: fleet)
      try await fleet.restart(3)
      while fleet.status(of: 3)?.snapshot == nil { try await Task.sleep(for: .milliseconds(20)) }
      try await threads.finish()
      return Metric(
        "slowest write while 10 MB snapshots are saved and sent",
        .milliseconds(longest.withLock { $0 }))
    }
  }
}
