internal import Feedback
package import Foundation
package import Grading
internal import Networking
internal import Platform
internal import Raft
internal import Synchronization
internal import Tracing

/// A cluster of server processes on this machine.
///
/// The servers never outlive this process, because each one watches a pipe that closes when this
/// process exits. A paused server can't watch the pipe, but the system sends SIGHUP to its process
/// group once the group is orphaned.
package final class LocalCluster: Sendable {
  package struct Plan: Sendable {
    package let chapter: Chapter
    package let target: GradingTarget
    package let serverCount: Int
    /// The parent of each server's data folder.
    package let folder: URL
    package let root: URL
    var isTraced = false
    /// Whether a killed server loses its unsynced writes, as in a power failure.
    var simulatesPowerFailure = false
    /// Whether the last server stays down when the others start.
    package var startsLastServerLate = false
    /// A factor for the time limits on starting a server, injecting a fault, and changing members.
    var timeoutScale: Int = 1
    /// The release that wrote the servers' folders, if the user has named it.
    var writtenBy: String?
    /// Whose answers the servers run.
    var code: CodeSelection
    /// Whether to carry on when a server exits, which ends a test run but not an interactive one.
    var survivesExits: Bool = false
    /// Whether to set the last run aside instead of deleting it, unless it was a test that passed.
    var keepsEarlierRuns: Bool = false

    package init(
      chapter: Chapter, target: GradingTarget, serverCount: Int, folder: URL, root: URL,
      isTraced: Bool = false, startsLastServerLate: Bool = false
    ) {
      self.chapter = chapter
      self.target = target
      code = CodeSelection(target)
      self.serverCount = serverCount
      self.folder = folder
      self.root = root
      self.isTraced = isTraced
      self.startsLastServerLate = startsLastServerLate
    }

    /// The time limit for a server to start, including reading its whole log.
    var startTimeout: Duration { .seconds(30) * timeoutScale }

    /// The number of servers that can join later, in chapters with membership changes.
    var spareCount: Int { chapter.features.contains(.membership) ? 20 - serverCount : 0 }
  }

  enum ProcessState: Hashable, Sendable {
    case starting, running, paused, killed
    case exited(ServerExit)
  }

  /// The servers' election timeout. The tools set it and `heartbeatInterval` explicitly, so that
  /// they know how long an election takes.
  static let electionTimeout: ClosedRange<Duration> = .milliseconds(300) ... .milliseconds(600)
  static let heartbeatInterval = Duration.milliseconds(75)

  /// A server's current or most recent process.
  struct ServerProcess {
    var state = ProcessState.killed
    var isRemoved = false
    /// Whether a fault has ever killed the server, even if it has restarted since.
    var wasKilled: Bool = false
    var child: RunningChild?
    /// The last lines of the process's output.
    var outputLines: [String] = []
    /// Finishes when the process exits.
    var task: Task<Void, Never>?
  }

  package let plan: Plan
  /// The servers' code, which is dealt out to them in turn.
  let answers: [Answer]
  let processes: Mutex<[ServerProcess]>

  struct NetworkFaults {
    var blockedPeers: [Int: Set<Int>] = [:]
    /// The delay of each server's outgoing messages in milliseconds.
    var delays: [Int: Int] = [:]
  }

  let networkFaults = Mutex(NetworkFaults())
  let onNotice: @Sendable (String) -> Void
  let trace: LocalClusterTrace?
  let folder: ClusterFolder

  /// The ports of all servers, including spares.
  private let ports: [(peer: Int, client: Int)]

  /// All servers created so far, including removed servers.
  var servers: ClosedRange<Int> { 1...processes.withLock { $0.count } }
  package var clientPorts: [Int] { servers.map { ports[$0 - 1].client } }

  /// The client ports of all servers, including spares that haven't started yet.
  var allClientPorts: [Int] { ports.map(\.client) }

  /// Prepares the servers without starting them.
  ///
  /// - Parameters:
  ///   - keepingData: Whether to reuse the data that an earlier cluster left in the folder.
  ///   - onNotice: Called with a message when a server exits unexpectedly, or when the last run has
  ///     been set aside.
  /// - Throws: `WorkbookError` if another cluster is using the folder, or too few ports are free.
  init(
    _ plan: Plan, answers: [Answer], keepingData: Bool = false,
    onNotice: @escaping @Sendable (String) -> Void = { _ in }
  ) throws {
    self.plan = plan
    self.onNotice = onNotice
    var rng = SystemRandomNumberGenerator()
    let count = plan.serverCount + plan.spareCount
    guard let ports = LoopbackPort.allocate(2 * count, using: &rng) else {
      throw WorkbookError("Can't find \(2 * count) free ports between 20000 and 32000.")
    }
    self.ports = (0..<count).map { (peer: ports[2 * $0], client: ports[2 * $0 + 1]) }
    let folder = try ClusterFolder(plan, keepingData: keepingData)
    self.folder = folder
    do {
      self.answers = try zip(1..., answers).map { try $1.copied(to: plan.folder, number: $0) }
      trace = plan.isTraced ? try LocalClusterTrace(plan.folder.appending(path: "traces")) : nil
    } catch {
      folder.release()
      throw error
    }
    processes = Mutex(plan.existingProcesses)
  }

  /// Starts the servers, and waits until they're all reachable.
  ///
  /// - Throws: `WorkbookError` with the server's own message if a server fails to start, unless
  ///   the plan survives exits and a quorum has started.
  func start() async throws {
    // From here on, this run may have output that explains a failure.
    if let notice = folder.commit() { onNotice(notice) }
    let initialServers = members.dropLast(plan.startsLastServerLate ? 1 : 0)
    for server in initialServers { launch(server) }
    var failures: [WorkbookError] = []
    for server in initialServers {
      do { try await waitUntilReady(server) } catch let failure as WorkbookError {
        failures.append(failure)
        let hasQuorum: Bool = Quorum(of: members.count).isReached(
          by: members.count - failures.count)
        guard plan.survivesExits else { throw failure }
        guard hasQuorum else { throw WorkbookError("\(failures[0]) \(plan.outputNotice)") }
      }
    }
    for failure in failures { onNotice(failure.description) }
  }

  func state(of server: Int) -> ProcessState { processes.withLock { $0[server - 1].state } }

  /// The servers that are up and not paused.
  package var runningServers: [Int] { servers.filter { state(of: $0) == .running } }

  /// The servers that exited without being killed, earliest first.
  let unexpectedExits = Mutex<[ServerExit]>([])

  func launch(_ server: Int) {
    let child = answer(of: server).program.process(
      arguments(for: server), environment: Self.environment)
    processes.withLock { processes in
      processes[server - 1].state = .starting
      processes[server - 1].outputLines = []
      processes[server - 1].task = Task { await self.supervise(server, child) }
    }
  }

  private static let environment: [String: String] = {
    var environment = StepLauncher.environment
    // Give each server its own hash seed, as in production, so code can't rely on hash order.
    environment["SWIFT_DETERMINISTIC_HASHING"] = nil
    // With 1,000 clients, a larger glibc thread cache cuts a server's time by 20%. Systems
    // without glibc ignore this variable.
    let allocator = ["GLIBC_TUNABLES": "glibc.malloc.tcache_count=4000"]
    return environment.merging(allocator) { existing, _ in existing }
  }()

  private func arguments(for server: Int) -> [String] {
    let peers = zip(1..., ports).map { "\($0)=127.0.0.1:\($1.peer)/127.0.0.1:\($1.client)" }
    let initialMembers = (1...plan.serverCount).map { "\($0)" }.joined(separator: ",")
    let milliseconds = { (time: Duration) in "\(Int(time / .milliseconds(1)))" }
    let timeouts = [Self.electionTimeout.lowerBound, Self.electionTimeout.upperBound]
    var arguments: [String] = [
      "node", "\(plan.chapter.number)", "--subject", answer(of: server).target.rawValue,
      "--id", "\(server)", "--data", plan.folder(of: server).path,
      "--peers", peers.joined(separator: ","), "--client", "127.0.0.1:\(ports[server - 1].client)",
      "--election-timeout", timeouts.map(milliseconds).joined(separator: "-"),
      "--heartbeat", milliseconds(Self.heartbeatInterval), "--faults",
    ]
    if plan.spareCount > 0 { arguments += ["--initial-configuration", initialMembers] }
    if plan.simulatesPowerFailure { arguments.append("--power-failures") }
    if let trace {
      let file: URL = trace.makeFile(for: server)
      arguments += ["--trace", file.path, "--trace-start", "\(trace.startTime)"]
    }
    if let release = plan.writtenBy { arguments += ["--written-by", release] }
    return arguments
  }

  /// Runs one server process, and records how it exited.
  private func supervise(_ server: Int, _ child: ChildProcess) async {
    let outputFile = try? ServerOutputFile(server: server, in: plan.folder)
    let status: ProcessExit
    do {
      status = try await child.run { running in
        let shouldRun = self.processes.withLock { processes in
          processes[server - 1].child = running
          return processes[server - 1].state != .killed
        }
        if !shouldRun { running.kill() }
      } onLine: { line in
        // The ready message can follow text that was printed without a newline.
        let parts = line.components(separatedBy: #"{"ready":1,"#)
        if parts.count == 1 || !parts[0].isEmpty {
          outputFile?.append(parts[0])
          self.handleOutput(parts[0], from: server)
        }
        if parts.count > 1 { self.markReady(server) }
      }
    } catch {
      handleOutput("can't start the process: \(error)", from: server)
      status = .exited(1)
    }
    trace?.record(.crashed, server)
    let wasStarting: Bool = state(of: server) == .starting
    let exit = processes.withLock { processes -> ServerExit? in
      processes[server - 1].child = nil
      guard processes[server - 1].state != .killed else { return nil }
      let exit = ServerExit(
        server, status: status, lines: processes[server - 1].outputLines, root: plan.root,
        chapter: plan.chapter, style: answer(of: server).style)
      processes[server - 1].state = .exited(exit)
      return exit
    }
    guard let exit else { return }
    unexpectedExits.withLock { $0.append(exit) }
    // Whoever is waiting for the server to start reports that it didn't.
    guard !wasStarting else { return }
    let tip: Suggestion? = answer(of: server).owner?.check(
      plan.chapter.number, to: "look for a bug")
    onNotice(answer(of: server).style.text(namingOwners(in: exit.message), suggesting: tip))
  }

  /// The number of output lines to keep for explaining an unexpected exit.
  private static let maxOutputLines = 200

  private func handleOutput(_ line: String, from server: Int) {
    processes.withLock { processes in
      let recentLines = processes[server - 1].outputLines.suffix(Self.maxOutputLines - 1)
      processes[server - 1].outputLines = recentLines + [line]
    }
  }

  private func markReady(_ server: Int) {
    processes.withLock { processes in
      if processes[server - 1].state == .starting { processes[server - 1].state = .running }
    }
  }

  func waitUntilReady(_ server: Int) async throws {
    let deadline = ContinuousClock.now + plan.startTimeout
    while ContinuousClock.now < deadline {
      switch state(of: server) {
      case .running: return
      case .exited(let exit): throw WorkbookError(namingOwners(in: exit.message))
      case .starting, .paused, .killed: try await Task.sleep(for: .milliseconds(5))
      }
    }
    throw WorkbookError(
      "S\(server) didn't start within \(ResultFormatter.describe(plan.startTimeout)). "
        + "Your machine may be busy.")
  }
}
