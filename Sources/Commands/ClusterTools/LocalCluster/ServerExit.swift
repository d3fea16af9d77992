internal import CLI
internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform

package struct ServerExit: Hashable, Sendable {
  let server: Int
  let message: String
  /// Whether the server reached a step that isn't implemented yet.
  let isUnimplemented: Bool

  /// Determines why a server exited, based on its exit status and last lines of output.
  init(
    _ server: Int, status: ProcessExit, lines: [String], root: URL, chapter: Chapter? = nil,
    style: TextStyle = .plain
  ) {
    self.server = server
    let lastLine = (lines.last { !$0.isEmpty } ?? "").shorteningPaths(
      relativeTo: root, style: style)
    isUnimplemented = status == .exited(3)
    let isCrash = lines.contains { $0.contains("Fatal error") || $0.hasPrefix("*** ") }
    switch status {
    case .exited(3): message = "S\(server) exited: \(lastLine)."
    case .exited(0): message = "S\(server) shut down on request."
    case .exited(let code) where !isCrash:
      message =
        lastLine.isEmpty ? "S\(server) exited with code \(code)." : "S\(server) exited: \(lastLine)"
    case .exited, .signaled, .timedOut:
      let signal: Int32? = if case .signaled(let number) = status { number } else { nil }
      let chapters = chapter.map { [$0] } ?? Curriculum.chapters
      let paths = chapters.flatMap { $0.paths + $0.solutionPaths }
      let log = CrashLog(lines.joined(separator: "\n"), signal: signal, paths: paths)
      let location = log.position.map { " (\(style.location($0)))" } ?? ""
      message = "S\(server) crashed: \(log.reason)\(location)."
    }
  }
}
