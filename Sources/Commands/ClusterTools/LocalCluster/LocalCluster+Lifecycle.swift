internal import CLI
internal import Curriculum
internal import Feedback
package import Foundation
internal import Grading
internal import Platform
internal import Releases
internal import Synchronization

extension LocalCluster.Plan {
  /// Creates a plan from the options that `cluster`, `finale` and `soak` share.
  ///
  /// - Parameter chapters: The chapters that the command supports.
  init(
    command: String, _ arguments: Arguments, chapters: [Chapter], minServers: Int = 1,
    context: CommandContext
  ) throws {
    self.init(
      chapter: try arguments.chapter(among: chapters), target: arguments.gradingTarget,
      serverCount: try arguments.integer("--servers", in: minServers...9) ?? 5,
      folder: context.url(".workbook/\(command)"), root: context.root,
      isTraced: arguments.values["--trace"] != nil || arguments.values["--html"] != nil)
    code = arguments.code
    keepsEarlierRuns = true
    let count: Int = code.folders.count
    guard count <= serverCount else {
      let advice: String =
        count > 9 ? "Run them in groups of at most 9." : "Add --servers \(count | 1)."
      throw UsageError("There are \(count) answers for \(serverCount) servers. \(advice)")
    }
    if count == serverCount {
      arguments.warn(
        ignoring: ["--solution"], with: "an answer for every server", on: context.console)
    }
    writtenBy = arguments.values["--written-by"]
    guard let writtenBy else { return }
    guard arguments.has("--keep") else { throw UsageError("--written-by requires --keep.") }
    guard ["0.2", "0.3"].contains(Release.named(writtenBy)?.version) else {
      throw UsageError("--written-by must be 0.2 or 0.3.")
    }
  }

  /// Creates a plan for `finale` or `soak`, which need a key-value store and at least 3 servers.
  init(testCommand command: String, _ arguments: Arguments, context: CommandContext) throws {
    let chapters = Curriculum.chapters(with: .keyValueStore)
    try self.init(command: command, arguments, chapters: chapters, minServers: 3, context: context)
    simulatesPowerFailure = chapter.features.contains(.persistence)
  }

  /// Suggests the command that runs the same servers interactively.
  func clusterSuggestion(to purpose: String) -> Suggestion {
    var command: WorkbookCommand = "cluster"
    if chapter.number != Chapter.defaultNumber { command.add("--chapter", chapter.number) }
    if code.folders.count >= 5, serverCount > 5 { command.add("--servers", serverCount) }
    return Suggestion(command, purpose, running: code)
  }
}

extension LocalCluster {
  /// Builds the servers' code, and prepares the servers.
  convenience init(
    _ plan: Plan, context: CommandContext, keepingData: Bool = false,
    onNotice: @escaping @Sendable (String) -> Void = { _ in }
  ) async throws {
    let answers: [Answer] = try await plan.buildAnswers(context: context)
    try self.init(plan, answers: answers, keepingData: keepingData, onNotice: onNotice)
  }

  /// Prepares servers that all run the code in `runner`.
  package convenience init(_ plan: Plan, runner: URL) throws {
    let answer: Answer = Answer(program: ChapterProgram(executable: runner), target: plan.target)
    try self.init(plan, answers: [answer])
  }

  /// Starts the servers, calls `body`, and then stops the servers, even if `body` throws.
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

  /// Waits for an unresponsive server to exit.
  ///
  /// A crashed server stops responding while it prints its backtrace. It's worth the wait, because
  /// the backtrace explains more than the symptoms on the other servers do.
  private func waitForCrashReport() async {
    let deadline = ContinuousClock.now + .seconds(10)
    while ContinuousClock.now < deadline, unexpectedExits.withLock({ $0.isEmpty }) {
      guard runningServers.contains(where: { status(of: $0) == nil }) else { return }
      try? await Task.sleep(for: .milliseconds(50))
    }
  }
}
