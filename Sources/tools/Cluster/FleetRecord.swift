internal import Commands
internal import Foundation
internal import Lab
internal import Live
internal import Platform

/// Writes what happens in a fleet to the files that the options name: as a trace, and as a picture.
struct FleetRecord {
  private let trace, page: URL?
  private let surroundings: Surroundings

  /// How many events a picture has at most: the last ones.
  private static let mostDrawn = 50_000

  /// - Throws: `Trouble`, where a file cannot be written: it is better to know before the run.
  init(_ arguments: Arguments, in surroundings: Surroundings) throws {
    func file(_ option: String) throws -> URL? {
      guard let path = arguments.values[option] else { return nil }
      let file = URL(fileURLWithPath: path)
      guard FileManager.default.isWritableFile(atPath: file.deletingLastPathComponent().path) else {
        throw Trouble("\(path) cannot be written: the folder is missing, or read-only.")
      }
      return file
    }
    trace = try file("--trace")
    page = try file("--html")
    self.surroundings = surroundings
  }

  /// Runs the servers, and writes afterwards what happened, whatever came of it.
  ///
  /// - Throws: `CancellationError` after the first Ctrl-C, which ends the servers and not yet this
  ///   process.
  func run<Result: Sendable>(
    _ fleet: Fleet, seed: UInt64? = nil, isQuiet: Bool = false,
    _ body: @escaping @Sendable () async throws -> Result
  ) async throws -> Result {
    let work = Task { try await fleet.run(body) }
    if fleet.plan.isTraced { Interrupts.first { work.cancel() } }
    let result = await work.result
    Interrupts.first(nil)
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

  private func write(_ fleet: Fleet, _ seed: UInt64?, _ isQuiet: Bool) async throws {
    guard let written = fleet.trace else { return }
    let writing = Progress("writing what happened …", on: surroundings.screen)
    defer { writing.end() }
    let header = Trace.Header(
      chapter: fleet.plan.chapter.number, servers: fleet.servers.count, seed: seed,
      scenario: "\(fleet.servers.count) servers as processes")
    let whole = try written.merged(header)
    if let trace { try whole.lines.write(toPath: trace.path) }
    if let page { try Picture(of: whole.end(Self.mostDrawn)).html.write(toPath: page.path) }
    guard !isQuiet else { return }
    if let trace {
      surroundings.screen.tell("\(whole.events.count) events are in \(trace.lastPathComponent).")
    }
    if let page { await surroundings.show(page, opening: false) }
  }
}

extension Data {
  /// - Throws: `Trouble`, where the file cannot be written.
  func write(toPath path: String) throws {
    do { try write(to: URL(fileURLWithPath: path), options: .atomic) } catch {
      throw Trouble("\(path) cannot be written: the folder may be missing, or the disk full.")
    }
  }
}
