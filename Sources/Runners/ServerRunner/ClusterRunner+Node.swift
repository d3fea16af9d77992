internal import Contracts
internal import Foundation
internal import Grading
internal import Networking
internal import Platform
internal import RunnerCore
internal import Server

extension ClusterRunner {
  private static var nodeUsage: String {
    """
    USAGE: runner node CHAPTER --subject learner|solution --id N --data FOLDER
             --peers 1=HOST:PORT/HOST:PORT,2=… --client HOST:PORT [--initial-configuration 1,2,3]
             [--election-timeout 300-600] [--heartbeat 75] [--open] [--log-roles] [--faults]
             [--power-failures] [--trace FILE [--trace-start NANOSECONDS]]
             [--written-by 0.2|0.3]
    Each --peers entry gives a server's peer address and, after the slash, its client address.
    Servers that aren't listed in --initial-configuration can join later (chapter 10).
    """
  }

  /// Runs one server of a cluster until the process is terminated.
  ///
  /// `arguments` excludes the `node` subcommand. The exit code is 0 after SIGINT or SIGTERM, 64 for
  /// invalid arguments, 69 if this build has no such server, 71 if the server can't start, 73 if a
  /// port is in use, 74 if the disk fails, and 75 if the parent process has exited.
  static func hostNode(_ arguments: [String]) -> Never {
    ProcessGuard.exitWhenOrphaned()
    ProcessGuard.limit(memory: 8 << 30, fileSize: 1 << 40)
    ProcessGuard.raiseOpenFileLimit()
    Interrupts.exitOnSignal(code: 0) {}
    do {
      let (number, target, rest) = try parseArguments(arguments)
      let settings = try NodeSettings(arguments: rest)
      if let warning = settings.warning { logToStandardError(warning) }
      let server = serverType(for: chapter.state(target))
      let format = try settings.writtenBy.map(FolderFormat.init(release:))
      if let server = server as? any DisksContract.Type {
        // A migration writes to the folder, and creates it if it's missing.
        try settings.checkFolder()
        migrate(
          FolderMigration(settings: settings, chapter: number, declaredFormat: format), server)
      }
      let loop = try EventLoop()
      guard let node = try makeNode(server, chapter: number, settings, loop)
      else { fail("Chapter \(number) has no runnable server in this build.", code: 69) }
      withExtendedLifetime(node) { loop.run() }
      exit(0)
    } catch let usageError as WorkbookError {
      fail("\(usageError)\n\(nodeUsage)", code: 64)
    } catch {
      fail("\(error)", code: error.exitCode)
    }
  }

  /// Blocks until the migration is done, and exits if it fails.
  private static func migrate(_ migration: FolderMigration, _ server: any DisksContract.Type) {
    let done = DispatchSemaphore(value: 0)
    Task.detached {
      do {
        try await migration.run(for: server)
        done.signal()
      } catch {
        fail("\(StorageError(error))", code: 74)
      }
    }
    done.wait()
  }

  private static func parseArguments(
    _ arguments: [String]
  ) throws(WorkbookError) -> (Int, GradingTarget, [String]) {
    guard let chapter = arguments.first.flatMap(Int.init) else {
      throw WorkbookError("The first argument must be a chapter number.")
    }
    var rest = Array(arguments.dropFirst())
    guard let index = rest.firstIndex(of: "--subject") else { return (chapter, .learner, rest) }
    guard let target = GradingTarget(rawValue: rest.dropFirst(index + 1).first ?? "") else {
      throw WorkbookError("--subject must be learner or solution.")
    }
    rest.removeSubrange(index...index + 1)
    return (chapter, target, rest)
  }

  private static func makeNode(
    _ server: Any, chapter: Int, _ settings: NodeSettings, _ loop: EventLoop
  ) throws -> RaftNode? {
    func node<Server: ServerContract>(
      _: Server.Type, _ commands: CommandHooks<Server>?, _ persistence: PersistenceHooks<Server>?
    ) throws -> RaftNode {
      let environment = try HostEnvironment(
        settings, NodeLimits(), loop: loop, chapter: chapter, managesOwnFiles: persistence != nil,
        rng: SystemRandomNumberGenerator(), log: logToStandardError,
        onFailure: { fail("\($0)", code: $0.exitCode) })
      return try RaftNode(
        Server.self, chapter: chapter, commands, persistence, environment: environment
      ) { client, peer in
        print(#"{"ready":1,"client":"\#(client)","peer":"\#(peer)"}"#)
      }
    }
    // These generic functions recover the server's concrete type for its hooks.
    func makeDiskNode(_ type: (some DisksContract).Type) throws -> RaftNode {
      try node(type, CommandHooks(), PersistenceHooks())
    }
    func makeReplicationNode(_ type: (some ReplicationContract).Type) throws -> RaftNode {
      try node(type, CommandHooks(), nil)
    }
    func makeElectionNode(_ type: (some ElectionsContract).Type) throws -> RaftNode {
      try node(type, nil, nil)
    }
    return switch server {
    case let server as any DisksContract.Type: try makeDiskNode(server)
    case let server as any ReplicationContract.Type: try makeReplicationNode(server)
    case let server as any ElectionsContract.Type: try makeElectionNode(server)
    default: nil
    }
  }
}

private func logToStandardError(_ message: String) { Terminal.standardError.write(message + "\n") }

extension Error {
  fileprivate var exitCode: Int32 {
    switch self {
    case is StorageError: 74
    case let error as SystemError where error.isAddressInUse: 73
    default: 71
    }
  }
}
