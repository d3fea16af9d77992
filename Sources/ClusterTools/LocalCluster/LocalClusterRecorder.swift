internal import CLI
internal import Dashboard
internal import Foundation
internal import Grading
internal import Platform
internal import Tracing

/// Writes what happens in a fleet to the files that the options name: as a trace, and as a picture.
struct LocalClusterRecorder {
  private let trace, page: URL?
  private let context: CommandContext

  /// How many events a picture has at most: the last ones.
  private static let maxPageEvents = 50_000

  /// - Throws: `WorkbookError`, where a file cannot be written: it is better to know before the run.
  init(_ arguments: Arguments, in surroundings: CommandContext) throws {
    func file(_ option: String) throws -> URL? {
      guard let path = arguments.values[option] else { return nil }
      let file = URL(fileURLWithPath: path)
      guard FileManager.default.isWritableFile(atPath: file.deletingLastPathComponent().path) else {
        throw WorkbookError("\(path) cannot be written: the folder is missing, or read-only.")
      }
      return file
    }
    trace = try file("--trace")
    page = try file("--html")
    self.context = surroundings
  }

  /// Runs the servers, and writes afterwards what happened, whatever came of it.
  ///
  /// - Throws: `CancellationError` after the first Ctrl-C, which ends the servers and not yet this
  ///   process.
  func run<Result: Sendable>(
    _ fleet: LocalCluster, seed: UInt64? = nil, isQuiet: Bool = false,
    _ body: @escaping @Sendable () async throws -> Result
  ) async throws -> Result {
    let work = Task { try await fleet.run(body) }
    if fleet.plan.isTraced { Interrupts.interceptNext { work.cancel() } }
    let result = await work.result
    Interrupts.interceptNext(nil)
    do {
      try await write(fleet, seed, isQuiet)
    } catch {
      // An error of the run comes before an error in writing its trace. Ctrl-C is not an error.
      if !work.isCancelled { _ = try result.get() }
      throw error
    }
    if work.isCancelled { throw CancellationError() }
    return try result.get()
  }

  private func write(_ fleet: LocalCluster, _ seed: UInt64?, _ isQuiet: Bool) async throws {
    guard let written = fleet.trace else { return }
    let writing = ProgressIndicator("writing what happened …", on: context.console)
    defer { writing.end() }
    let header = Trace.Header(
      chapter: fleet.plan.chapter.number, servers: fleet.servers.count, seed: seed,
      scenario: "\(fleet.servers.count) servers as processes")
    let whole = try written.merged(header)
    if let trace { try whole.jsonLines.write(toPath: trace.path) }
    if let page { try TracePage(of: whole.tail(Self.maxPageEvents)).html.write(toPath: page.path) }
    guard !isQuiet else { return }
    if let trace {
      context.console.writeWrapped(
        "\(whole.events.count) events are in \(trace.lastPathComponent).")
    }
    if let page { await context.show(page, opening: false) }
  }
}

extension Data {
  /// - Throws: `WorkbookError`, where the file cannot be written.
  func write(toPath path: String) throws {
    do { try write(to: URL(fileURLWithPath: path), options: .atomic) } catch {
      throw WorkbookError("\(path) cannot be written: the folder may be missing, or the disk full.")
    }
  }
}
