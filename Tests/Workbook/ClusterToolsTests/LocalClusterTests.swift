import Contracts
import Curriculum
import Feedback
import Foundation
import Grading
import GradingSupport
import Networking
import Platform
import Testing

@testable import ClusterTools
@testable import CommandSupport

/// The reference solution, running as real processes on this machine.
@Suite(.concurrent) struct LocalClusterTests {
  static let timeout = Duration.seconds(600)

  let folder = FileManager.default.temporaryDirectory
    .appendingPathComponent("workbook-cluster-\(UUID().uuidString)")

  func plan(_ servers: Int, chapter: Int = 4) throws -> LocalCluster.Plan {
    let chapter = try #require(Curriculum.chapter(chapter))
    var plan = LocalCluster.Plan(
      chapter: chapter, target: .solution, serverCount: servers, folder: folder,
      root: TestWorkbook.repositoryRoot)
    plan.timeoutScale = 20
    return plan
  }

  /// Runs a cluster, then checks that no server is still listening.
  private func run(
    _ servers: Int, keepingData: Bool = false,
    _ body: (LocalCluster, StoreClient) async throws -> Void
  ) async throws {
    let cluster = try LocalCluster(plan(servers), keepingData: keepingData)
    try await cluster.run { try await body(cluster, StoreClient(ports: cluster.clientPorts)) }
    let deadline = MonotonicClock.nanoseconds + 600_000_000_000
    for port in cluster.clientPorts {
      #expect(throws: LoopbackConnection.Failure.refused) {
        _ = try LoopbackConnection(port: port, deadline: deadline)
      }
    }
  }

  func leader(of cluster: LocalCluster) async throws -> ServerStatus {
    try #require(try await cluster.waitForLeader(timeout: Self.timeout))
  }

  private func expect(_ value: String?, forKey key: String, _ client: StoreClient) {
    #expect(send(.get(key: key), client) == .answered(.value(value)))
  }

  func put(_ value: String, forKey key: String, _ client: StoreClient) {
    #expect(send(.put(key: key, value: value), client) == .answered(.done))
  }

  /// Sends an idempotent operation, retrying if its outcome is unknown.
  ///
  /// On a busy machine, a leader can be deposed even without a fault.
  private func send(
    _ operation: KeyValue.Operation, _ client: StoreClient
  ) -> StoreClient.Response {
    let deadline = ContinuousClock.now + Self.timeout
    while true {
      // A paused server never responds, so one attempt must not use up all of the time.
      let response = client.run(operation, timeout: .seconds(10))
      switch response {
      case .unknown, .retryable: client.moveToNextServer()
      case .answered, .rejected, .mismatched: return response
      }
      if ContinuousClock.now >= deadline { return response }
    }
  }

  @Test func `the monitor's view has the start of each command, and follows the log`() async throws
  {
    defer { try? FileManager.default.removeItem(at: folder) }
    try await run(1) { cluster, client in
      put(String(repeating: "v", count: 100_000), forKey: "big", client)
      let first: ServerStatus? = try await eventually("a status") { cluster.view(of: 1).status }
      #expect(first?.log?.last?.isTruncated == true)
      #expect(first?.log?.last?.command.count == 256)
      put("1", forKey: "x", client)
      var status: ServerStatus? = first
      // The first poll finds a new entry, and the second finds none.
      for _ in 1...2 {
        status = try await eventually("a status") { cluster.view(of: 1, after: status).status }
        #expect(status?.log?.first == first?.log?.first && status?.log?.last?.command == "put x 1")
      }
    }
  }

  @Test func `the finale's summary counts each killed server once`() async throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    let cluster = try LocalCluster(plan(3), keepingData: false)
    try await cluster.run {
      try await cluster.kill(1)
      try await cluster.restart(1)
      try await cluster.kill([1, 2])
    }
    #expect(
      Finale.summary(of: cluster)
        == "Done: 2 servers were killed and restarted, and no data was lost.")
  }

  @Test func `colored headings line up with their rows`() async throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    let output = OutputRecorder()
    let style = TextStyle(width: 100, usesColor: true)
    let console = Console(style: style, output: output.add, errors: output.add)
    try await run(1) { cluster, client in
      put("1", forKey: "x", client)
      let session = ClusterSession(cluster: cluster, style: style)
      _ = try await ClusterConsole(console: console, isJSON: false, session: session)
        .run(ClusterScript(name: "script", text: "status\nlog 1"))
    }
    let lines: [String] = output.text.withoutANSICodes.components(separatedBy: "\n")
    #expect(lines.contains("  server  state          term   commit  applied     last"))
    #expect(lines.contains { $0.hasPrefix("  S1      leader") })
    #expect(lines.contains("  S1   index   term   command"))
  }

  @Test func `an acknowledged write survives the loss of the leader or of all servers`()
    async throws
  {
    defer { try? FileManager.default.removeItem(at: folder) }
    try await run(3) { cluster, client in
      put("1", forKey: "a", client)
      let oldLeader = try await leader(of: cluster)
      try await cluster.kill(oldLeader.server)
      #expect(
        cluster.view(of: oldLeader.server) == ServerView(server: oldLeader.server, state: "killed"))
      let newLeader = try await leader(of: cluster)
      #expect(newLeader.term > oldLeader.term)
      expect("1", forKey: "a", client)
      put("2", forKey: "a", client)
      try await cluster.restart(oldLeader.server)
      try await cluster.kill(Array(cluster.servers))
      for server in cluster.servers { try await cluster.restart(server) }
      expect("2", forKey: "a", client)
    }
    try await run(3, keepingData: true) { _, client in expect("2", forKey: "a", client) }
    try await run(3) { _, client in expect(nil, forKey: "a", client) }
  }

  @Test func `an acknowledged write survives a power failure during an fsync`() async throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    var plan = try plan(3, chapter: 5)
    plan.simulatesPowerFailure = true
    let cluster = try LocalCluster(plan)
    try await cluster.run {
      let client = StoreClient(ports: cluster.clientPorts)
      for value in ["1", "2", "3"] {
        put(value, forKey: "a", client)
        try await cluster.simulatePowerFailure(Array(cluster.servers)) {
          // No fsync completes, so no server may acknowledge the write.
          let response = client.run(.put(key: "b", value: value), timeout: .milliseconds(300))
          #expect(response != .answered(.done))
        }
        #expect(cluster.runningServers.isEmpty)
        for server in cluster.servers { try await cluster.restart(server) }
        expect(value, forKey: "a", client)
      }
    }
  }

  @Test func `an isolated or paused leader is replaced, and returns as a follower`()
    async throws
  {
    defer { try? FileManager.default.removeItem(at: folder) }
    try await run(3) { cluster, _ in
      // Connect to the new leader first, because a request to the old leader would hang.
      func client(of leader: ServerStatus) -> StoreClient {
        StoreClient(ports: cluster.clientPorts, firstServerIndex: leader.server - 1)
      }
      let firstLeader = try await leader(of: cluster)
      try cluster.partition([[firstLeader.server]])
      let secondLeader = try await leader(of: cluster)
      #expect(secondLeader.server != firstLeader.server)
      put("1", forKey: "a", client(of: secondLeader))
      try cluster.heal()
      try await cluster.waitUntilFollower(firstLeader.server, term: secondLeader.term)
      try cluster.pause(secondLeader.server)
      let thirdLeader = try await leader(of: cluster)
      #expect(thirdLeader.server != secondLeader.server)
      expect("1", forKey: "a", client(of: thirdLeader))
      try cluster.resume(secondLeader.server)
      try await cluster.waitUntilFollower(secondLeader.server, term: thirdLeader.term)
    }
  }

  @Test func `a partition persists when a server restarts`() async throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    try await run(3) { cluster, client in
      try cluster.partition([[3]])
      try await cluster.kill(3)
      put("1", forKey: "a", client)
      try await cluster.restart(3)
      put("2", forKey: "a", client)
      let status = try await eventually("the status of S3") { cluster.status(of: 3) }
      #expect(status.lastIndex == 0)
      try cluster.heal()
      expect("2", forKey: "a", client)
    }
  }

  @Test func `a slow leader is replaced, and a follower can be forced to start an election`()
    async throws
  {
    defer { try? FileManager.default.removeItem(at: folder) }
    try await run(3) { cluster, client in
      let firstLeader = try await leader(of: cluster)
      // The delay is longer than any election timeout, and affects all followers at once.
      try cluster.slow(firstLeader.server, milliseconds: 5_000)
      #expect(cluster.view(of: firstLeader.server).delay == 5_000)
      let secondLeader = try await cluster.waitForLeader { $0.server != firstLeader.server }
      #expect(secondLeader.term > firstLeader.term)
      try cluster.heal()
      #expect(cluster.view(of: firstLeader.server).delay == 0)
      try await cluster.waitUntilFollower(firstLeader.server, term: secondLeader.term)
      // The leader has no election timer, so pick a follower. Retry if it has just won an election.
      let term = try await eventually("a follower's timer to fire") { () -> Int? in
        guard let leader = cluster.leader else { return nil }
        let follower = leader.server % 3 + 1
        return (try? cluster.fireElectionTimer(follower)) == nil ? nil : leader.term
      }
      _ = try await cluster.waitForLeader { $0.term > term }
      put("1", forKey: "a", client)
      expect("1", forKey: "a", client)
    }
  }

  @Test func `a fault is rejected if the server is in the wrong state`() async throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    try await run(1) { cluster, _ in
      #expect(throws: WorkbookError("S1 isn't paused.")) { try cluster.resume(1) }
      _ = try await leader(of: cluster)
      let noTimerMessage =
        "S1's election timer isn't running. A leader doesn't have one; only the other servers do "
        + "(§5.2)."
      #expect(throws: WorkbookError(noTimerMessage)) { try cluster.fireElectionTimer(1) }
      try cluster.pause(1)
      let pausedError = WorkbookError("S1 is paused. Use `resume 1` first.")
      #expect(throws: pausedError) { try cluster.slow(1, milliseconds: 100) }
      #expect(throws: pausedError) { try cluster.fireElectionTimer(1) }
      try cluster.resume(1)
      await #expect(throws: WorkbookError("S1 is already running. Use `kill 1` first.")) {
        try await cluster.restart(1)
      }
      try await cluster.kill(1)
      #expect(throws: WorkbookError("S1 isn't running.")) { try cluster.pause(1) }
      let notRunningError = WorkbookError("S1 isn't running. Use `restart 1` to start it.")
      #expect(throws: notRunningError) { try cluster.slow(1, milliseconds: 100) }
      #expect(throws: notRunningError) { try cluster.fireElectionTimer(1) }
      await #expect(throws: notRunningError) { try await cluster.kill(1) }
      #expect(throws: WorkbookError.self) { try LocalCluster(plan(1)) }
    }
    #expect(throws: WorkbookError.self) { try LocalCluster(plan(2), keepingData: true) }
  }

  @Test func `a server that can't start reports the reason`() async throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    try await run(1) { _, client in
      for number in 1...20 { put("\(number)", forKey: "a", client) }
    }
    let log = folder.appendingPathComponent("S1/log")
    var bytes = try Data(contentsOf: log)
    bytes[bytes.count / 2] ^= 0xFF
    try bytes.write(to: log)
    let error = await #expect(throws: WorkbookError.self) {
      try await run(1, keepingData: true) { _, _ in }
    }
    #expect(error?.description.hasPrefix("S1 exited: ") == true)
  }
}

/// Locates the build products.
private final class Anchor {}

extension Answer {
  static func solution(of chapter: Chapter) -> Answer {
    let runner: URL = StepLauncher.forTests(chapter: chapter, anchor: Anchor.self).executableURL
    return Answer(program: ChapterProgram(executable: runner), target: .solution)
  }
}

extension LocalCluster {
  /// Creates a cluster with the runner that was built alongside these tests.
  convenience init(_ plan: Plan, keepingData: Bool = false) throws {
    try self.init(plan, answers: [.solution(of: plan.chapter)], keepingData: keepingData)
  }

  fileprivate func waitForLeader(where isNew: (ServerStatus) -> Bool) async throws -> ServerStatus {
    try await eventually("a new leader") { leader.flatMap { isNew($0) ? $0 : nil } }
  }

  /// Waits until a server has stepped down in the given term. It may have won a higher one since.
  fileprivate func waitUntilFollower(_ server: Int, term: Int) async throws {
    try await waitUntil {
      guard let status = status(of: server) else { return false }
      return status.term > term || status.term == term && !status.isLeader
    }
  }
}
