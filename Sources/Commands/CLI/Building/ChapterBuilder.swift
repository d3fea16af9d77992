package import Feedback
package import Foundation
package import Grading
internal import Platform

/// Turns a submission into a program that can grade and run it, as quickly as possible.
///
/// If the chapter's runner is up to date, only the submission is compiled. If the runner is stale,
/// or if compilation fails through no fault of the submission, it uses `swift build`.
package struct ChapterBuilder: Sendable {
  private let context: CommandContext
  private var builder: PackageBuilder
  private let hostsServers: Bool

  /// - Parameter hostsServers: Whether the program must be able to run as a real server.
  package init(_ context: CommandContext, hostsServers: Bool = false) {
    self.context = context
    self.hostsServers = hostsServers
    builder = PackageBuilder(
      root: context.root, console: context.console, environment: context.environment,
      executable: context.executable)
  }

  /// Whether the fast path is off.
  var isFullBuild: Bool {
    SubmissionCompiler.reasonForFullBuild(in: context, products: context.products) != nil
  }

  /// Builds a program that runs the submission as the learner's code, or returns the errors.
  func build(_ submission: Submission) async throws -> Result<ChapterProgram, BuildLog> {
    let chapter = submission.chapter
    let isLocal = context.learnerWork == nil
    // Don't rebuild a stale runner for local code: the full build below does that anyway.
    let runner =
      isLocal || isFullBuild ? upToDateRunner(for: chapter) : try? await runner(for: chapter).get()
    // Ignore errors here, such as a full disk, because the full build reports them properly.
    if let runner, let result = try? await load(submission, into: runner) { return result }
    let built = isLocal ? try await buildRunner(for: chapter) : try await buildInCopy(submission)
    return built.map { ChapterProgram(executable: $0) }
  }

  /// Returns the chapter's runner, building it only if the workbook itself has changed.
  ///
  /// The runner may not contain the learner's current code, so load a library into it.
  package func runner(for chapter: Chapter) async throws -> Result<URL, BuildLog> {
    if let runner = upToDateRunner(for: chapter) { return .success(runner) }
    return try await buildHost(for: chapter)
  }

  /// Builds a runner that can load libraries, even if the learner's own code doesn't compile.
  private func buildHost(for chapter: Chapter) async throws -> Result<URL, BuildLog> {
    let result: Result<URL, BuildLog> = try await buildRunner(for: chapter)
    // With the solution in the learner's place, the package has only the runners that grade.
    guard case .failure(let log) = result, !log.errors.isEmpty, !hostsServers else { return result }
    var substituting: ChapterBuilder = self
    substituting.builder.substitutesSolution = true
    return try await substituting.buildRunner(for: chapter)
  }

  /// Returns a compiler of portable libraries for this workbook's own runner.
  ///
  /// Even the full build reuses the runner here, because the learner's code may not compile.
  func portableCompiler(for chapter: Chapter) async throws -> SubmissionCompiler {
    let existing = currentProduct(runnerName(for: chapter))
    let runner = if let existing { existing } else { try await buildHost(for: chapter).get() }
    return SubmissionCompiler(portableFor: runner, context: context)
  }

  /// Links a submission into the runner of a scratch copy of the workbook.
  ///
  /// The next call for the same chapter overwrites that runner.
  package func buildInCopy(_ submission: Submission) async throws -> Result<URL, BuildLog> {
    let copy = try ScratchCopy.shared(root: context.root)
    try copy.install(submission)
    return try await ChapterBuilder(context.withRoot(copy.folder), hostsServers: hostsServers)
      .buildRunner(for: submission.chapter)
  }

  /// Returns an executable for the less common subcommands, building it if necessary.
  func executable(_ required: ExecutableRequired) async throws -> URL {
    let name = required.rawValue
    if let executable = upToDateProduct(name) { return executable }
    let result = try await build(name, activity: "building the tools for this command")
    return try result.mapError(GradingPipeline.buildError).get()
  }

  /// Tries the fast path, and returns nil if its result can't be trusted.
  private func load(
    _ submission: Submission, into runner: URL
  ) async throws -> Result<ChapterProgram, BuildLog>? {
    guard let compiler = SubmissionCompiler(runner: runner, context: context) else { return nil }
    let chapter = submission.chapter
    let progress = ProgressIndicator(
      "building chapter \(chapter.number) …", console: context.console)
    defer { progress.end() }
    switch try await compiler.compile(submission) {
    case .success(let program): return .success(program)
    case .failure(let log):
      // The errors are the submission's fault only if the same commands can build the solution.
      guard log.errors.contains(where: { submission.files[$0.file] != nil }),
        case .success = try await compiler.compile(
          Submission(chapter.solvedSources(in: context), chapter: chapter))
      else { return nil }
      return .failure(log)
    }
  }

  private func buildRunner(for chapter: Chapter) async throws -> Result<URL, BuildLog> {
    try? touchFilesWithHiddenEdits(in: chapter)
    return try await build(runnerName(for: chapter), activity: "building chapter \(chapter.number)")
  }

  /// Updates the modification date of each file that has changed without getting a new date.
  ///
  /// SwiftPM compares modification dates, so it would keep the old code.
  private func touchFilesWithHiddenEdits(in chapter: Chapter) throws {
    struct Version: Codable {
      let date: Date?
      let contents: Data
    }
    let workbook = context.withRoot(context.root)
    let record = workbook.url(".build/chapters/\(chapter.folder).json")
    let built = try? JSONDecoder().decode([String: Version].self, from: Data(contentsOf: record))
    var versions: [String: Version] = [:]
    for (path, contents) in Submission(chapter: chapter, context: workbook).files {
      let file = workbook.url(path).realPath.path
      func date() throws -> Date? {
        try FileManager.default.attributesOfItem(atPath: file)[.modificationDate] as? Date
      }
      if let old = built?[path], old.contents != contents, try old.date == date() {
        utimes(file, nil)
      }
      versions[path] = Version(date: try date(), contents: contents)
    }
    try JSONEncoder().encode(versions).writeIfChanged(to: record)
  }

  func upToDateRunner(for chapter: Chapter) -> URL? { upToDateProduct(runnerName(for: chapter)) }

  private func runnerName(for chapter: Chapter) -> String {
    hostsServers ? chapter.serverRunnerName : chapter.runnerName
  }

  /// Builds a product, and records which sources it was built from.
  private func build(_ product: String, activity: String) async throws -> Result<URL, BuildLog> {
    // Take the fingerprint first, so that an edit during the build makes the product stale.
    let fingerprint = sourceFingerprint
    let result = try await builder.build(product, activity: activity)
    if case .success(let program) = result {
      try? fingerprint.write(to: program.appendingPathExtension("sources"), options: .atomic)
    }
    return result
  }

  /// Returns the built product, or nil if `swift build` has to run first.
  private func upToDateProduct(_ product: String) -> URL? {
    context.wantsFullBuild ? nil : currentProduct(product)
  }

  /// Returns the built product, or nil if the workbook's own sources have changed since the build.
  private func currentProduct(_ product: String) -> URL? {
    guard let program = builder.products?.appendingPathComponent(product),
      FileManager.default.isExecutableFile(atPath: program.path),
      (try? Data(contentsOf: program.appendingPathExtension("sources"))) == sourceFingerprint
    else { return nil }
    return program
  }

  /// A fingerprint of everything that goes into a product, except the learner's files.
  ///
  /// It includes the built `Raft` module, which `swift run` rebuilds after a toolchain upgrade.
  private var sourceFingerprint: Data {
    let root = context.root.path
    let raftStamps = (builder.products?.path).map { SubmissionCompiler.stamps(of: "Raft", in: $0) }
    let stamps =
      FileStamp.stamps(inDirectory: "\(root)/Sources")
      + FileStamp.stamps(inDirectory: "\(root)/Solutions")
      + [FileStamp.stamp(forFile: "\(root)/Package.swift") ?? ""] + (raftStamps ?? [])
    return Data(stamps.joined(separator: "\n").utf8)
  }
}
