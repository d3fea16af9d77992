internal import CLI
internal import Foundation
internal import Grading
internal import Platform
internal import Synchronization

extension LocalCluster.Plan {
  /// What `cluster`, `finale` and `soak` have in common: whose servers, how many, and where.
  ///
  /// - Parameter chapters: those that the command can run.
  init(
    for command: String, _ arguments: Arguments, chapters: [Chapter], minServers: Int = 1,
    in surroundings: CommandContext
  ) throws {
    self.init(
      chapter: try arguments.chapter(among: chapters), target: arguments.gradingTarget,
      servers: try arguments.integer("--servers", in: minServers...9) ?? 5,
      folder: surroundings.url(".workbook/\(command)"), root: surroundings.root,
      isTraced: arguments.values["--trace"] != nil || arguments.values["--html"] != nil)
  }

  /// What is to be typed to play with the same servers.
  var clusterCommandLine: String {
    "cluster" + (chapter.number == Chapter.defaultNumber ? "" : " --chapter \(chapter.number)")
      + (target == .solution ? " --solution" : "")
  }
}

extension LocalCluster {
  /// Builds the runner, and prepares the servers.
  convenience init(
    _ plan: Plan, in surroundings: CommandContext, keepingData: Bool = false,
    onExit: @escaping @Sendable (ServerExit) -> Void = { _ in }
  ) async throws {
    let program = try await Grader(surroundings).runner(for: plan.chapter, target: plan.target)
      .get()
    try self.init(
      plan, runner: program.executable, plugin: program.plugin, keepingData: keepingData,
      onExit: onExit)
  }

  /// Starts the servers, does something with them, and ends them, whatever came of it.
  package func run<Result: Sendable>(_ body: () async throws -> Result) async throws -> Result {
    let result = await Swift.Result {
      try await start()
      return try await body()
    }
    if case .failure(let error) = result, !(error is CancellationError) {
      await waitForCrashReport()
    }
    await stop()
    return try result.get()
  }

  /// Waits for the end of a server that does not answer. One that has crashed does not answer while
  /// it writes where, and its own words say more than what other servers noticed.
  private func waitForCrashReport() async {
    let deadline = ContinuousClock.now + .seconds(10)
    while ContinuousClock.now < deadline, unexpectedExits.withLock({ $0.isEmpty }) {
      let isSilent = running.contains { status(of: $0) == nil }
      guard isSilent else { return }
      try? await Task.sleep(for: .milliseconds(50))
    }
  }
}
