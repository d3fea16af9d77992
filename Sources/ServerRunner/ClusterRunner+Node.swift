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
    usage: runner node CHAPTER --subject learner|solution --id N --data FOLDER
             --peers 1=HOST:PORT/HOST:PORT,2=… --client HOST:PORT [--founders 1,2,3]
             [--election-timeout 300-600] [--heartbeat 75] [--open] [--tell] [--faults]
             [--power-cuts]
             [--trace FILE [--trace-start NANOSECONDS]]
           Each of --peers: where the other servers find it, and behind the slash, clients.
           Those that are not founders may join later, in chapter 10.
    """
  }

  /// Hosts one server of a cluster until this process is ended.
  ///
  /// Exit codes: 0 after SIGINT or SIGTERM, 64 for wrong arguments, 69 where this build has no
  /// such server, 71 where it cannot start, 73 where another program uses a port, 74 where the disk
  /// fails, 75 where the parent has ended.
  ///
  /// - Parameter arguments: what stands behind `node`.
  static func hostNode(_ arguments: [String]) -> Never {
    ProcessGuard.exitWhenOrphaned()
    ProcessGuard.limit(memory: 8 << 30, fileSize: 1 << 40)
    ProcessGuard.raiseOpenFileLimit()
    Interrupts.exitOnSignal(code: 0) {}
    do {
      let (number, subject, rest) = try parseArguments(arguments)
      let settings = try NodeSettings(arguments: rest)
      if let warning = settings.warning { logToStandardError(warning) }
      let loop = try EventLoop()
      guard let node = try makeNode(server(of: chapter.state(subject)), of: number, settings, loop)
      else {
        fail(
          "Chapter \(number) has no server that could run here, or not in this build.", code: 69)
      }
      withExtendedLifetime(node) { loop.run() }
      exit(0)
    } catch let problem as WorkbookError {
      fail("\(problem)\n\(nodeUsage)", code: 64)
    } catch {
      fail("\(error)", code: error.exitCode)
    }
  }

  private static func parseArguments(
    _ arguments: [String]
  ) throws(WorkbookError) -> (Int, GradingTarget, [String]) {
    var rest = arguments
    guard let chapter = rest.first.flatMap(Int.init) else {
      throw WorkbookError("The chapter's number comes first.")
    }
    rest.removeFirst()
    guard let place = rest.firstIndex(of: "--subject") else { return (chapter, .learner, rest) }
    guard let subject = GradingTarget(rawValue: rest.dropFirst(place + 1).first ?? "") else {
      throw WorkbookError("--subject is learner or solution.")
    }
    rest.removeSubrange(place...place + 1)
    return (chapter, subject, rest)
  }

  private static func makeNode(
    _ server: Any, of chapter: Int, _ settings: NodeSettings, _ loop: EventLoop
  ) throws -> RaftNode? {
    func node<Server: RaftServer>(
      _: Server.Type, _ commands: Commands<Server>?, _ saving: Saving<Server>?
    ) throws -> RaftNode {
      let world = try HostEnvironment(
        settings, NodeLimits(), on: loop, chapter: chapter, managesOwnFiles: saving != nil,
        rng: SystemRandomNumberGenerator(), log: logToStandardError,
        fail: { fail("\($0)", code: $0.exitCode) })
      return try RaftNode(Server.self, of: chapter, commands, saving, in: world) { client, peer in
        print(#"{"ready":1,"client":"\#(client)","peer":"\#(peer)"}"#)
      }
    }
    // `Commands` and `Saving` need the server's type, which only a generic function has.
    func saving(_ type: (some DisksChapter).Type) throws -> RaftNode {
      try node(type, Commands(), Saving())
    }
    func replicating(_ type: (some ReplicationChapter).Type) throws -> RaftNode {
      try node(type, Commands(), nil)
    }
    func electing(_ type: (some ElectionsChapter).Type) throws -> RaftNode {
      try node(type, nil, nil)
    }
    return switch server {
    case let server as any DisksChapter.Type: try saving(server)
    case let server as any ReplicationChapter.Type: try replicating(server)
    case let server as any ElectionsChapter.Type: try electing(server)
    default: nil
    }
  }
}

private func logToStandardError(_ sentence: String) {
  Terminal.standardError.write(sentence + "\n")
}

extension Error {
  fileprivate var exitCode: Int32 {
    switch self {
    case is StorageError: 74
    case let error as SystemError where error.isAddressInUse: 73
    default: 71
    }
  }
}
