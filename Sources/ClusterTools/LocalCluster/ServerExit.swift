internal import CLI
internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform

/// A server that ended by itself, in a sentence.
package struct ServerExit: Hashable, Sendable {
  let message: String
  /// Whether it came to a place where nothing is written yet.
  let isUnimplemented: Bool

  /// - Parameter lines: what the process wrote, the last of it.
  init(_ server: Int, status: ExitStatus, lines: [String], root: URL, chapter: Chapter? = nil) {
    let last = (lines.last { !$0.isEmpty } ?? "").shorteningPaths(below: root)
    isUnimplemented = status == .exited(3)
    switch status {
    case .exited(3): message = "S\(server) ended: \(last)."
    case .exited(0): message = "S\(server) was asked to end, and ended."
    case .exited(let code) where !Self.isCrash(lines):
      message =
        last.isEmpty ? "S\(server) ended with exit code \(code)." : "S\(server) ended: \(last)"
    case .exited, .signaled, .timedOut:
      var signal: Int32?
      if case .signaled(let number) = status { signal = number }
      let log = CrashLog(
        lines.joined(separator: "\n"), signal: signal,
        paths: (chapter.map { [$0] } ?? Curriculum.chapters).flatMap { $0.paths + $0.solutionPaths }
      )
      let place = log.position.map { " (\($0))" } ?? ""
      message = "S\(server) crashed: \(log.reason)\(place)."
    }
  }

  private static func isCrash(_ lines: [String]) -> Bool {
    lines.contains { $0.contains("Fatal error") || $0.hasPrefix("*** ") }
  }
}
