internal import Curriculum
package import Foundation
package import Grading
internal import Networking
internal import Platform
internal import Synchronization
internal import Tracing

/// Servers as processes of their own on this machine, and what can be done to them.
///
/// They end with this process, however it ends: each watches a pipe that closes with it, and one
/// that is paused is woken by the system to be ended (SIGHUP to an orphaned group).
package final class LocalCluster: Sendable {
  /// What is to be started.
  package struct Plan: Sendable {
    package let chapter: Chapter
    package let target: GradingTarget
    package let servers: Int
    /// The folder that holds each server's own folder, with what it saves.
    package let folder: URL
    package let root: URL
    /// Whether the servers write traces.
    var isTraced = false
    /// Whether a server that goes down loses what it has not synced, as in a power cut.
    var simulatesPowerFailure = false
    /// Whether the last server is not started with the others.
    package var holdsBackLastServer = false
    /// How long a server may take to start; it reads its whole log first.
    var startTimeout = Duration.seconds(30)

    package init(
      chapter: Chapter, target: GradingTarget, servers: Int, folder: URL, root: URL,
      isTraced: Bool = false, holdsBackLastServer: Bool = false
    ) {
      self.chapter = chapter
      self.target = target
      self.servers = servers
      self.folder = folder
      self.root = root
      self.isTraced = isTraced
      self.holdsBackLastServer = holdsBackLastServer
    }

    /// How many more may join later, in a chapter whose servers come and go.
    var spares: Int { Curriculum.withMembership.contains(chapter) ? 20 - servers : 0 }
  }

  enum ProcessState: Hashable, Sendable {
    case starting, running, paused, killed
    case exited(ServerExit)
  }

  /// The time after which a follower stands for election, and a leader's pace. Both are handed to
  /// the servers, so that code which waits for an election knows how long one takes.
  static let electionTimeout: ClosedRange<Duration> = .milliseconds(300) ... .milliseconds(600)
  static let heartbeatInterval = Duration.milliseconds(75)

  /// One server: its ports, and its present process or the last one.
  struct ServerProcess {
    var state = ProcessState.killed
    /// Whether the cluster has removed it.
    var isRemoved = false
    /// Nil while no process runs.
    var child: RunningChild?
    /// The last lines of its output.
    var lines: [String] = []
    /// Ends when the process has ended.
    var task: Task<Void, Never>?
  }

  package let plan: Plan
  private let program: ChapterProgram
  let processes: Mutex<[ServerProcess]>
  /// What is wrong with the network.
  struct NetworkFaults {
    /// Which servers each one is cut off from.
    var blockedPeers: [Int: Set<Int>] = [:]
    /// By how many milliseconds what a server sends is delayed.
    var delays: [Int: Int] = [:]
  }

  let networkFaults = Mutex(NetworkFaults())
  private let onExit: @Sendable (ServerExit) -> Void
  /// The trace of what happens, if one is wanted.
  let trace: LocalClusterTrace?
  /// Keeps the folder for this fleet until all its servers are gone.
  let lock: Mutex<FileLock?>

  /// The ports of all servers that there may be: for the others, and for clients.
  private let ports: [(peer: Int, client: Int)]

  /// All servers that there have been so far.
  var servers: ClosedRange<Int> { 1...processes.withLock { $0.count } }
  package var clientPorts: [Int] { servers.map { ports[$0 - 1].client } }

  /// The client ports of all servers, including spares that haven't started yet.
  var allClientPorts: [Int] { ports.map(\.client) }

  /// The client ports of so many servers, whether they are there yet or not.
  func clientPorts(ofFirst count: Int) -> [Int] { ports.prefix(count).map(\.client) }

  /// Prepares the servers without starting them.
  ///
  /// - Parameters:
  ///   - keeps: whether they go on with what an earlier fleet left in the folder.
  ///   - tell: called with a server that ends by itself.
  /// - Throws: `WorkbookError`, where another fleet uses the folder, or there are no free ports.
  package init(
    _ plan: Plan, runner: URL, plugin: URL? = nil, keepingData: Bool = false,
    onExit: @escaping @Sendable (ServerExit) -> Void = { _ in }
  ) throws {
    self.plan = plan
    self.onExit = onExit
    lock = Mutex(try Self.prepareFolder(for: plan, keepingData: keepingData))
    // A server may restart hours from now, when the cache has long evicted the library.
    let copy = try plugin.map { plugin in
      let copy = plan.folder.appendingPathComponent(".chapter.so")
      try Data(contentsOf: plugin).write(to: copy, options: .atomic)
      return copy
    }
    program = ChapterProgram(executable: runner, plugin: copy)
    trace =
      plan.isTraced ? try LocalClusterTrace(plan.folder.appendingPathComponent("traces")) : nil
    var chance = SystemRandomNumberGenerator()
    let count = plan.servers + plan.spares
    guard let ports = LoopbackPort.allocate(2 * count, using: &chance) else {
      throw WorkbookError("This machine has no \(2 * count) free ports between 20000 and 32000.")
    }
    self.ports = (0..<count).map { (peer: ports[2 * $0], client: ports[2 * $0 + 1]) }
    processes = Mutex(plan.existingProcesses)
  }

  /// Takes the folder for this fleet, and empties it unless it is to be kept.
  private static func prepareFolder(for plan: Plan, keepingData: Bool) throws -> FileLock {
    let manager = FileManager.default
    let note = plan.folder.appendingPathComponent("servers")
    let text = "chapter \(plan.chapter.number), \(plan.servers) servers\n"
    do {
      try manager.createDirectory(at: plan.folder, withIntermediateDirectories: true)
      guard let lock = try FileLock(plan.folder.appendingPathComponent("lock")) else {
        throw WorkbookError(
          "Servers of another run use \(plan.folder.path) at the moment. End it first.")
      }
      let before = try? String(contentsOf: note, encoding: .utf8)
      if keepingData, let before, before != text {
        throw WorkbookError(
          "\(plan.folder.path) holds the logs of \(before.dropLast()). Servers that come or go "
            + "between two starts could elect two leaders (§6). Leave --keep out to begin anew.")
      }
      if !keepingData {
        for name in try manager.contentsOfDirectory(atPath: plan.folder.path) where name != "lock" {
          try manager.removeItem(at: plan.folder.appendingPathComponent(name))
        }
      }
      try Data(text.utf8).write(to: note)
      return lock
    } catch let trouble as WorkbookError {
      throw trouble
    } catch {
      throw WorkbookError(
        "\(plan.folder.path) cannot be written: the folder may be read-only, or the disk full.")
    }
  }

  /// Starts the servers, and waits until each can be reached.
  ///
  /// - Throws: `WorkbookError` with the server's own sentence, where one cannot start.
  func start() async throws {
    let present = members.dropLast(plan.holdsBackLastServer ? 1 : 0)
    for server in present { launch(server) }
    for server in present { try await waitUntilReady(server) }
  }

  func state(of server: Int) -> ProcessState { processes.withLock { $0[server - 1].state } }

  /// The servers that have not been killed or stopped.
  package var running: [Int] { servers.filter { state(of: $0) == .running } }

  /// What the servers that ended by themselves left behind, the first one's first.
  let unexpectedExits = Mutex<[ServerExit]>([])

  // MARK: - A process

  func launch(_ server: Int) {
    let child = program.process(arguments(for: server), environment: Self.environment)
    processes.withLock { processes in
      processes[server - 1].state = .starting
      processes[server - 1].lines = []
      processes[server - 1].task = Task { await self.supervise(server, child) }
    }
  }

  private static let environment: [String: String] = {
    var environment = StepRunner.environment
    // Hashes differ from server to server, as they do on real machines: no server may rely on them.
    environment["SWIFT_DETERMINISTIC_HASHING"] = nil
    // With a thousand clients, a server spends a fifth of its time less if the allocator of Linux
    // may keep more free pieces at hand. Other systems do not know this variable.
    let allocator = ["GLIBC_TUNABLES": "glibc.malloc.tcache_count=4000"]
    return environment.merging(allocator) { own, _ in own }
  }()

  private func arguments(for server: Int) -> [String] {
    let peers = ports.enumerated().map {
      "\($0 + 1)=127.0.0.1:\($1.peer)/127.0.0.1:\($1.client)"
    }
    let founders = (1...plan.servers).map { "\($0)" }.joined(separator: ",")
    let milliseconds = { (time: Duration) in "\(Int(time / .milliseconds(1)))" }
    return [
      "node", "\(plan.chapter.number)", "--subject", plan.target.rawValue, "--id", "\(server)",
      "--data", plan.folder.appendingPathComponent("S\(server)").path,
      "--peers", peers.joined(separator: ","), "--client", "127.0.0.1:\(ports[server - 1].client)",
      "--election-timeout",
      milliseconds(Self.electionTimeout.lowerBound) + "-"
        + milliseconds(Self.electionTimeout.upperBound),
      "--heartbeat", milliseconds(Self.heartbeatInterval), "--faults",
    ] + (plan.spares > 0 ? ["--founders", founders] : [])
      + (plan.simulatesPowerFailure ? ["--power-cuts"] : []) + (trace?.arguments(for: server) ?? [])
  }

  /// One life of a server, from its start to its end.
  private func supervise(_ server: Int, _ child: ChildProcess) async {
    let end: ExitStatus
    do {
      end = try await child.run { running in
        let isWanted = self.processes.withLock { processes in
          processes[server - 1].child = running
          return processes[server - 1].state != .killed
        }
        if !isWanted { running.kill() }
      } onLine: { line in
        self.handleOutput(line, from: server)
      }
    } catch {
      handleOutput("the process cannot be started: \(error)", from: server)
      end = .exited(1)
    }
    trace?.record(.crashed, server)
    let ended = processes.withLock { processes -> ServerExit? in
      processes[server - 1].child = nil
      guard processes[server - 1].state != .killed else { return nil }
      let ended = ServerExit(
        server, status: end, lines: processes[server - 1].lines, root: plan.root,
        chapter: plan.chapter)
      processes[server - 1].state = .exited(ended)
      return ended
    }
    guard let ended else { return }
    unexpectedExits.withLock { $0.append(ended) }
    onExit(ended)
  }

  /// How many lines of a server's output are kept: they say why it ended, if it does.
  private static let maxOutputLines = 200

  private func handleOutput(_ line: String, from server: Int) {
    processes.withLock { processes in
      if line.hasPrefix(#"{"ready""#) {
        if processes[server - 1].state == .starting {
          processes[server - 1].state = .running
        }
        return
      }
      processes[server - 1].lines =
        processes[server - 1].lines.suffix(Self.maxOutputLines - 1) + [line]
    }
  }

  func waitUntilReady(_ server: Int) async throws {
    let deadline = ContinuousClock.now + plan.startTimeout
    while ContinuousClock.now < deadline {
      switch state(of: server) {
      case .running: return
      case .exited(let ended): throw WorkbookError(ended.message)
      case .starting, .paused, .killed: try await Task.sleep(for: .milliseconds(5))
      }
    }
    throw WorkbookError(
      "S\(server) does not start: it has said nothing for "
        + "\(ResultFormatter.describe(plan.startTimeout)).")
  }
}
