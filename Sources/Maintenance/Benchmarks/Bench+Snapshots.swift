internal import ClusterTools
internal import Contracts
internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform

/// Measures the benefits and costs of snapshots (chapter 9).
extension Bench {
  func snapshotMetrics() async throws -> [Metric] {
    try await compactionMetrics() + [snapshotStall()]
  }

  private var snapshotChapter: Chapter { Curriculum.chapters(with: .snapshots)[0] }

  /// Overwrites a small set of keys many times, then measures disk usage and restart time.
  private func compactionMetrics() async throws -> [Metric] {
    try await withCluster(serverCount: 3, snapshotChapter) { cluster in
      let workload = Workload(
        clientCount: 100, pipelineDepth: 16, requestCount: 200_000, keyCount: 1_000)
      let writeRate = try await benchmark(workload, on: cluster).requestsPerSecond
      guard let follower = cluster.statuses.first(where: { !$0.isLeader }),
        let snapshot = follower.snapshot
      else { throw WorkbookError("No server has taken a snapshot.") }
      let server = follower.server
      try await cluster.kill(server)
      let diskBytes = try size(of: cluster.plan.folder.appendingPathComponent("S\(server)"))
      let time = try await ContinuousClock().measure { try await cluster.restart(server) }
      return [
        Metric("200,000 writes to 1,000 keys", .rate(writeRate)),
        // The figure depends on when the last snapshot was taken. The log can hold 1,100 applied
        // entries and 1,600 in flight, and a kill during compaction leaves temporary files. A log
        // that was never compacted would hold all 200,000.
        Metric(
          "a server's disk usage after those writes",
          .ratio(Double(diskBytes) / Double(snapshot.bytes), to: "the snapshot"),
          .init(number: Double(diskBytes) / 1_000, unit: "kB"), target: .atMost(10)),
        Metric("time to restart from a snapshot", .seconds(time)),
      ]
    }
  }

  private func size(of folder: URL) throws -> Int {
    try FileManager.default.contentsOfDirectory(at: folder, includingPropertiesForKeys: nil)
      .reduce(0) { $0 + (try $1.resourceValues(forKeys: [.fileSizeKey]).fileSize ?? 0) }
  }

  /// Measures the slowest write while 10 MB snapshots are saved and sent to a lagging server.
  private func snapshotStall() async throws -> Metric {
    try await withCluster(serverCount: 3, snapshotChapter, startsLastServerLate: true) { cluster in
      var load = Workload(
        clientCount: 10, pipelineDepth: 16, valueSize: 1_000, requestCount: 60_000, keyCount: 10_000
      )
      _ = try await benchmark(load, on: cluster)
      let threads = ClientThreads()
      let maxLatency = Locked(Duration.zero)
      threads.start(1) { _ in
        let client = StoreClient(ports: cluster.clientPorts)
        while threads.shouldContinue {
          let start = ContinuousClock.now
          let write = KeyValue.Operation.put(key: "pause", value: "none")
          while client.run(write, timeout: .seconds(10)) != .answered(.done) {
            client.moveToNextServer()
          }
          maxLatency.withLock { $0 = max($0, ContinuousClock.now - start) }
        }
      }
      // Write enough to trigger the next snapshot.
      load = Workload(clientCount: 1, pipelineDepth: 16, valueSize: 1_000, requestCount: 25_000)
      _ = try await benchmark(load, on: cluster)
      try await cluster.restart(3)
      while cluster.status(of: 3)?.snapshot == nil { try await Task.sleep(for: .milliseconds(20)) }
      try await threads.finish()
      let stall = Metric.Value.milliseconds(maxLatency.value)
      return Metric("slowest write while 10 MB snapshots are saved and sent", stall)
    }
  }
}
