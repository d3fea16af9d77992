internal import Curriculum
internal import Foundation
internal import Lab
internal import Platform
internal import RaftLab
internal import Synchronization

/// Servers as processes of their own on this machine, and what can be done to them.
///
/// They end with this process, however it ends: each watches a pipe that closes with it, and one
/// that is paused is woken by the system to be ended (SIGHUP to an orphaned group).
final class Fleet: Sendable {
  /// What is to be started.
  struct Plan: Sendable {
    let chapter: Chapter
    let subject: Subject
    let servers: Int
    /// The folder that holds each server's own folder, with what it saves.
    let folder: URL
    let root: URL
    /// Whether the servers write traces.
    var isTraced = false
    /// Whether a server that goes down loses what it has not synced, as in a power cut.
    var losesPower = false
    /// Whether the last server is not started with the others.
    var isLastAbsent = false
    /// How long a server may take to start; it reads its whole log first.
    var startLimit = Duration.seconds(30)

    /// How many more may join later, in a chapter whose servers come and go.
    var spares: Int { Curriculum.withMembership.contains(chapter) ? 20 - servers : 0 }
  }

  enum Condition: Hashable, Sendable {
    case starting, running, paused, killed
    case ended(EndedServer)
  }

  /// The time after which a follower stands for election, and a leader's pace. Both are handed to
  /// the servers, so that code which waits for an election knows how long one takes.
  static let electionTimeout: ClosedRange<Duration> = .milliseconds(300) ... .milliseconds(600)
  static let heartbeat = Duration.milliseconds(75)

  /// One server: its ports, and its present process or the last one.
  struct ServerProcess {
    var condition = Condition.killed
    /// Whether the cluster has removed it.
    var isRemoved = false
    /// Nil while no process runs.
    var child: RunningChild?
    /// The last lines of its output.
    var lines: [String] = []
    /// Ends when the process has ended.
    var life: Task<Void, Never>?
  }

  let plan: Plan
  private let program: ChapterProgram
  let processes: Mutex<[ServerProcess]>
  /// What is wrong with the network.
  struct Ways {
    /// Which servers each one is cut off from.
    var cuts: [Int: Set<Int>] = [:]
    /// By how many milliseconds what a server sends is delayed.
    var delays: [Int: Int] = [:]
  }

  let ways = Mutex(Ways())
  private let tell: @Sendable (EndedServer) -> Void
  /// The trace of what happens, if one is wanted.
  let trace: FleetTrace?
  /// Keeps the folder for this fleet until all its servers are gone.
  let lock: Mutex<FileLock?>

  /// The ports of all servers that there may be: for the others, and for clients.
  private let ports: [(peer: Int, client: Int)]

  /// All servers that there have been so far.
  var servers: ClosedRange<Int> { 1...processes.withLock { $0.count } }
  var clientPorts: [Int] { servers.map { ports[$0 - 1].client } }

  /// The client ports of all servers, including spares that haven't started yet.
  var allClientPorts: [Int] { ports.map(\.client) }

  /// The client ports of so many servers, whether they are there yet or not.
  func clientPorts(ofFirst count: Int) -> [Int] { ports.prefix(count).map(\.client) }

  /// Prepares the servers without starting them.
  ///
  /// - Parameters:
  ///   - keeps: whether they go on with what an earlier fleet left in the folder.
  ///   - tell: called with a server that ends by itself.
  /// - Throws: `Trouble`, where another fleet uses the folder, or there are no free ports.
  init(
    _ plan: Plan, runner: URL, plugin: URL? = nil, keeps: Bool = false,
    tell: @escaping @Sendable (EndedServer) -> Void = { _ in }
  ) throws {
    self.plan = plan
    self.tell = tell
    lock = Mutex(try Self.prepare(plan, keeps: keeps))
    // A server may restart hours from now, when the cache has long evicted the library.
    let copy = try plugin.map { plugin in
      let copy = plan.folder.appendingPathComponent(".chapter.so")
      try Data(contentsOf: plugin).write(to: copy, options: .atomic)
      return copy
    }
    program = ChapterProgram(executable: runner, plugin: copy)
    trace =
      plan.isTraced ? try FleetTrace(plan.folder.appendingPathComponent("traces")) : nil
    var chance = SystemRandomNumberGenerator()
    let count = plan.servers + plan.spares
    guard let ports = LoopbackPort.free(2 * count, using: &chance) else {
      throw Trouble("This machine has no \(2 * count) free ports between 20000 and 32000.")
    }
    self.ports = (0..<count).map { (peer: ports[2 * $0], client: ports[2 * $0 + 1]) }
    processes = Mutex(plan.processesSoFar)
  }

  /// Takes the folder for this fleet, and empties it unless it is to be kept.
  private static func prepare(_ plan: Plan, keeps: Bool) throws -> FileLock {
    let manager = FileManager.default
    let note = plan.folder.appendingPathComponent("servers")
    let text = "chapter \(plan.chapter.number), \(plan.servers) servers\n"
    do {
      try manager.createDirectory(at: plan.folder, withIntermediateDirectories: true)
      guard let lock = try FileLock(plan.folder.appendingPathComponent("lock")) else {
        throw Trouble("Servers of another run use \(plan.folder.path) at the moment. End it first.")
      }
      let before = try? String(contentsOf: note, encoding: .utf8)
      if keeps, let before, before != text {
        throw Trouble(
          "\(plan.folder.path) holds the logs of \(before.dropLast()). Servers that come or go "
            + "between two starts could elect two leaders (§6). Leave --keep out to begin anew.")
      }
      if !keeps {
        for name in try manager.contentsOfDirectory(atPath: plan.folder.path) where name != "lock" {
          try manager.removeItem(at: plan.folder.appendingPathComponent(name))
        }
      }
      try Data(text.utf8).write(to: note)
      return lock
    } catch let trouble as Trouble {
      throw trouble
    } catch {
      throw Trouble(
        "\(plan.folder.path) cannot be written: the folder may be read-only, or the disk full.")
    }
  }

  /// Starts the servers, and waits until each can be reached.
  ///
  /// - Throws: `Trouble` with the server's own sentence, where one cannot start.
  func start() async throws {
    let present = present.dropLast(plan.isLastAbsent ? 1 : 0)
    for server in present { launch(server) }
    for server in present { try await waitUntilReady(server) }
  }

  func condition(of server: Int) -> Condition { processes.withLock { $0[server - 1].condition } }

  /// The servers that have not been killed or stopped.
  var running: [Int] { servers.filter { condition(of: $0) == .running } }

  /// What the servers that ended by themselves left behind, the first one's first.
  let lastWords = Mutex<[EndedServer]>([])

  // MARK: - A process

  func launch(_ server: Int) {
    let child = program.process(arguments(for: server), environment: Self.environment)
    processes.withLock { processes in
      processes[server - 1].condition = .starting
      processes[server - 1].lines = []
      processes[server - 1].life = Task { await self.live(server, child) }
    }
  }

  private static let environment: [String: String] = {
    var environment = Examiner.environment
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
      "node", "\(plan.chapter.number)", "--subject", plan.subject.rawValue, "--id", "\(server)",
      "--data", plan.folder.appendingPathComponent("S\(server)").path,
      "--peers", peers.joined(separator: ","), "--client", "127.0.0.1:\(ports[server - 1].client)",
      "--election-timeout",
      milliseconds(Self.electionTimeout.lowerBound) + "-"
        + milliseconds(Self.electionTimeout.upperBound),
      "--heartbeat", milliseconds(Self.heartbeat), "--faults",
    ] + (plan.spares > 0 ? ["--founders", founders] : [])
      + (plan.losesPower ? ["--power-cuts"] : []) + (trace?.words(for: server) ?? [])
  }

  /// One life of a server, from its start to its end.
  private func live(_ server: Int, _ child: ChildProcess) async {
    let end: ChildEnd
    do {
      end = try await child.run { running in
        let isWanted = self.processes.withLock { processes in
          processes[server - 1].child = running
          return processes[server - 1].condition != .killed
        }
        if !isWanted { running.kill() }
      } onLine: { line in
        self.hear(line, from: server)
      }
    } catch {
      hear("the process cannot be started: \(error)", from: server)
      end = .exited(1)
    }
    trace?.note(.crashed, server)
    let ended = processes.withLock { processes -> EndedServer? in
      processes[server - 1].child = nil
      guard processes[server - 1].condition != .killed else { return nil }
      let ended = EndedServer(
        server, end: end, lines: processes[server - 1].lines, root: plan.root,
        chapter: plan.chapter)
      processes[server - 1].condition = .ended(ended)
      return ended
    }
    guard let ended else { return }
    lastWords.withLock { $0.append(ended) }
    tell(ended)
  }

  /// How many lines of a server's output are kept: they say why it ended, if it does.
  private static let mostLines = 200

  private func hear(_ line: String, from server: Int) {
    processes.withLock { processes in
      if line.hasPrefix(#"{"ready""#) {
        if processes[server - 1].condition == .starting {
          processes[server - 1].condition = .running
        }
        return
      }
      processes[server - 1].lines = processes[server - 1].lines.suffix(Self.mostLines - 1) + [line]
    }
  }

  func waitUntilReady(_ server: Int) async throws {
    let deadline = ContinuousClock.now + plan.startLimit
    while ContinuousClock.now < deadline {
      switch condition(of: server) {
      case .running: return
      case .ended(let ended): throw Trouble(ended.sentence)
      case .starting, .paused, .killed: try await Task.sleep(for: .milliseconds(5))
      }
    }
    throw Trouble(
      "S\(server) does not start: it has said nothing for "
        + "\(Messages.describe(plan.startLimit)).")
  }
}
