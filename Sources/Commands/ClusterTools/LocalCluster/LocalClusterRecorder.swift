internal import CLI
internal import Dashboard
internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import Tracing

/// Writes a cluster's run to the files named by `--trace` and `--html`.
struct LocalClusterRecorder {
  private let traceFile, pageFile: URL?
  private let context: CommandContext

  /// The maximum number of events on the HTML page. Older events are dropped.
  private static let maxPageEvents = 50_000

  /// Checks up front that the files are writable, so that a long run isn't wasted.
  init(_ arguments: Arguments, context: CommandContext) throws {
    func file(_ option: String) throws -> URL? {
      guard let path = arguments.values[option] else { return nil }
      let file = URL(fileURLWithPath: path)
      guard FileManager.default.isWritableFile(atPath: file.deletingLastPathComponent().path) else {
        throw WorkbookError("Can't write \(path). Its folder is missing or read-only.")
      }
      return file
    }
    traceFile = try file("--trace")
    pageFile = try file("--html")
    self.context = context
  }

  /// Runs the cluster, then writes the files, even if `body` throws.
  ///
  /// - Throws: `CancellationError` after Ctrl-C. The first Ctrl-C stops the servers but lets this
  ///   process finish writing the files.
  func run<Result: Sendable>(
    _ cluster: LocalCluster, seed: UInt64? = nil, isQuiet: Bool = false,
    _ body: @escaping @Sendable () async throws -> Result
  ) async throws -> Result {
    let task = Task { try await cluster.run(body) }
    if cluster.plan.isTraced { Interrupts.interceptNext { task.cancel() } }
    let result = await task.result
    Interrupts.interceptNext(nil)
    do {
      try await write(cluster, seed, isQuiet)
    } catch {
      // An error from the run takes priority over a write error, unless the run was canceled.
      if !task.isCancelled { _ = try result.get() }
      throw error
    }
    if task.isCancelled { throw CancellationError() }
    return try result.get()
  }

  private func write(_ cluster: LocalCluster, _ seed: UInt64?, _ isQuiet: Bool) async throws {
    guard let clusterTrace = cluster.trace else { return }
    let progress = ProgressIndicator("writing the trace …", console: context.console)
    defer { progress.end() }
    let header = Trace.Header(
      chapter: cluster.plan.chapter.number, servers: cluster.servers.count, seed: seed,
      scenario: "\(cluster.servers.count) server processes")
    let mergedTrace = try clusterTrace.merged(header)
    if let traceFile { try mergedTrace.jsonLines.write(toPath: traceFile.path) }
    if let pageFile {
      try TracePage(trace: mergedTrace.tail(Self.maxPageEvents)).html.write(toPath: pageFile.path)
    }
    guard !isQuiet else { return }
    if let name = traceFile?.lastPathComponent {
      context.console.writeWrapped("Wrote \(mergedTrace.events.count) events to \(name).")
    }
    if let pageFile { await context.show(pageFile, openInBrowser: false) }
  }
}

extension Data {
  /// Writes the data atomically, and throws a readable `WorkbookError` on failure.
  func write(toPath path: String) throws {
    do { try write(to: URL(fileURLWithPath: path), options: .atomic) } catch {
      throw WorkbookError(
        "Can't write \(path). Check that its folder exists and the disk isn't full.")
    }
  }
}

extension WorkbookError {
  static func cannotWrite(to folder: URL) -> Self {
    Self("Can't write to \(folder.path). It may be read-only, or the disk may be full.")
  }
}
