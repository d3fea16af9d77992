internal import Feedback
internal import Foundation
internal import Platform

/// Starts a long-running command again after a pull or a change of toolchain.
///
/// Otherwise the old commands would drive the new graders.
struct Restarter: Sendable {
  private let words: [String]
  private let context: CommandContext
  private let sources: [String]
  private let toolchain: Task<Toolchain.Identity?, Never>

  /// - Parameter words: The command line, without the program's name.
  init(_ words: [String], context: CommandContext) {
    self.words = words
    self.context = context
    sources = WorkbookFolder.sourceStamps(in: context.root)
    toolchain = Task { await context.toolchain.identify() }
  }

  /// - Throws: `WorkbookError` if the new sources fail to build.
  func restartIfSourcesChanged() async throws {
    if WorkbookFolder.sourceStamps(in: context.root) != sources { try await restart() }
  }

  /// Asking the compiler takes a moment, so call this only after it has failed.
  func restartIfToolchainChanged() async throws {
    guard let current = await context.toolchain.identify(), await current != toolchain.value
    else { return }
    try await restart()
  }

  private func restart() async throws -> Never {
    let script = PathScript(root: context.root)
    var forwarder: URL = context.products.appending(path: "workbook")
    // The script works even if the toolchain that built the forwarder has been removed.
    if script.forwarder?.path == forwarder.path { forwarder = script.file }
    // A forwarder exits if its build fails, so let another process try the build first.
    let progress = ProgressIndicator("rebuilding the workbook …", console: context.console)
    defer { progress.end() }
    let (lines, status) = try await withoutCancellation { [forwarder] in
      try await context.program(forwarder.path, ["--help"]).output()
    }
    guard status == .exited(0) else { throw WorkbookError(lines.joined(separator: "\n")) }
    progress.end()
    ChildRegistry.terminateAll()
    try CurrentProcess.exec(forwarder, words)
  }
}
