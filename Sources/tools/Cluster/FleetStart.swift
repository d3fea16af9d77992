internal import Commands
internal import Foundation
internal import Lab
internal import Synchronization

extension Fleet.Plan {
  /// What `cluster`, `finale` and `soak` have in common: whose servers, how many, and where.
  ///
  /// - Parameter chapters: those that the command can run.
  init(
    for command: String, _ arguments: Arguments, chapters: [Chapter], leastServers: Int = 1,
    in surroundings: Surroundings
  ) throws {
    self.init(
      chapter: try arguments.chapter(among: chapters), subject: arguments.subject,
      servers: try arguments.number("--servers", in: leastServers...9) ?? 5,
      folder: surroundings.url(".workbook/\(command)"), root: surroundings.root,
      isTraced: arguments.values["--trace"] != nil || arguments.values["--html"] != nil)
  }

  /// What is to be typed to play with the same servers.
  var playing: String {
    "cluster" + (chapter.number == Chapter.usual ? "" : " --chapter \(chapter.number)")
      + (subject == .solution ? " --solution" : "")
  }
}

extension Fleet {
  /// Builds the runner, and prepares the servers.
  convenience init(
    _ plan: Plan, in surroundings: Surroundings, keeps: Bool = false,
    tell: @escaping @Sendable (EndedServer) -> Void = { _ in }
  ) async throws {
    let program = try await Grader(surroundings).runner(for: plan.chapter, subject: plan.subject)
      .get()
    try self.init(
      plan, runner: program.executable, plugin: program.plugin, keeps: keeps, tell: tell)
  }

  /// Starts the servers, does something with them, and ends them, whatever came of it.
  func run<Result: Sendable>(_ body: () async throws -> Result) async throws -> Result {
    let result = await Swift.Result {
      try await start()
      return try await body()
    }
    if case .failure(let error) = result, !(error is CancellationError) { await hearLastWords() }
    await stop()
    return try result.get()
  }

  /// Waits for the end of a server that does not answer. One that has crashed does not answer while
  /// it writes where, and its own words say more than what other servers noticed.
  private func hearLastWords() async {
    let deadline = ContinuousClock.now + .seconds(10)
    while ContinuousClock.now < deadline, lastWords.withLock({ $0.isEmpty }) {
      let isSilent = running.contains { status(of: $0) == nil }
      guard isSilent else { return }
      try? await Task.sleep(for: .milliseconds(50))
    }
  }
}
