import Foundation
import Platform
import Raft
import Testing

@testable import Server

/// A node as a process of its own.
final class NodeProcess: Sendable {
  private final class Anchor {}

  /// The program of the chapter whose number stands behind the first word.
  private static func runner(for words: [String]) -> URL {
    #if os(macOS)
      let products = Bundle(for: Anchor.self).bundleURL.deletingLastPathComponent()
    #else
      let products = Bundle.main.bundleURL
    #endif
    return products.appendingPathComponent("Runner" + "0\(words[1])".suffix(2))
  }

  private let child = Locked<RunningChild?>(nil)
  private let lines = Locked<[String]>([])
  private let hasEnded = Locked(false)
  private let running: Task<ExitStatus, any Error>

  /// - Parameter fileSize: the most that a file of it may hold, in the shell's blocks.
  init(_ words: [String], fileSize: Int? = nil) {
    let runner = Self.runner(for: words)
    let program =
      fileSize.map { blocks in
        ChildProcess(
          executable: URL(fileURLWithPath: "/bin/sh"),
          arguments: ["-c", "ulimit -f \(blocks); exec \"$@\"", "sh", runner.path] + words)
      } ?? ChildProcess(executable: runner, arguments: words)
    running = Task { [child, lines, hasEnded] in
      defer { hasEnded.withLock { $0 = true } }
      return try await program.run { started in
        child.withLock { $0 = started }
      } onLine: { line in
        lines.withLock { $0.append(line) }
      }
    }
  }

  deinit { running.cancel() }

  /// What it has printed, and said.
  var output: [String] { lines.withLock { $0 } }

  /// Waits until it serves.
  func waitUntilReady() async throws {
    try await eventually("a node that is ready") {
      if output.contains(where: { $0.hasPrefix(#"{"ready":1,"#) }) { return true }
      if hasEnded.withLock({ $0 }) {
        throw TestFailure(description: "a node ended, and said \(output)")
      }
      return nil
    }
  }

  /// Ends it as `kill -9` does.
  func kill() async throws {
    child.withLock { $0 }?.kill()
    _ = try await running.value
  }

  /// Asks it to end.
  func terminate() async throws -> ExitStatus {
    let process = child.withLock { $0 }?.pid ?? 0
    _ = try await ChildProcess(
      executable: URL(fileURLWithPath: "/bin/kill"), arguments: ["-TERM", "\(process)"]
    ).run { _ in }
    return try await running.value
  }

  var exitStatus: ExitStatus {
    get async throws { try await running.value }
  }
}

extension TestCluster {
  /// What starts one of the servers as a process.
  func arguments(for id: ServerID, chapter: Int = 4) -> [String] {
    let peers = ids.map { id in
      let addresses = settings[id]!.servers[id]!
      return "\(id.number)=\(addresses.peer)/\(addresses.client!)"
    }
    return [
      "node", "\(chapter)", "--subject", "solution", "--id", "\(id.number)",
      "--data", settings[id]!.folder.path, "--peers", peers.joined(separator: ","),
      "--client", "\(address(id))",
    ]
  }
}
