package import Feedback
package import Foundation
package import Grading
internal import Platform

/// Chooses how to turn a submission into a program: the fast path, or else the full build.
///
/// The choice never depends on how the submission behaves.
package struct ProgramBuilder: Sendable {
  /// What the program must be able to provide. Each includes the ones before it.
  package enum Need: Sendable {
    /// Only whether steps pass. A library is used even if the fast path is turned off.
    case verdicts
    case lineNumbers
    case breakpoints
  }

  private let context: CommandContext
  private let need: Need
  private let hostsServers: Bool
  private let products: Products

  /// - Parameter hostsServers: Whether the program must be able to run as a real server.
  package init(_ context: CommandContext, need: Need = .lineNumbers, hostsServers: Bool = false) {
    self.context = context
    self.need = need
    self.hostsServers = hostsServers
    products = Products(
      context.packageBuilder, toolchain: context.toolchainFingerprint,
      sources: WorkbookFolder.sourceStamps(in: context.root))
  }

  /// Why the fast path is turned off, as a phrase that fits after "because", or nil if it's on.
  var reasonForFullBuild: String? {
    if !["", "0"].contains(context.environment["WORKBOOK_FULL_BUILD", default: ""]) {
      return "WORKBOOK_FULL_BUILD is set"
    }
    // The fast path doesn't optimize.
    return products.builder.isRelease ? "this isn't a debug build" : nil
  }

  /// Builds a program that runs the submission as the learner's code, or returns the errors.
  func build(_ submission: Submission) async throws -> Result<ChapterProgram, BuildLog> {
    if let result = try await buildLibrary(submission) { return result }
    let fullBuild = FullBuild(context: context)
    return try await context.learnerWork == nil
      ? fullBuild.inWorkbook(submission.chapter) : fullBuild.inCopy(submission)
  }

  /// Returns the fast path, or nil if it's turned off or doesn't meet the need.
  package func fastPath(for chapter: Chapter) async throws -> FastPath? {
    guard need == .verdicts || reasonForFullBuild == nil else { return nil }
    return try await trial(for: chapter).trustedPath(needsLineNumbers: need != .verdicts)
  }

  func trial(for chapter: Chapter) async throws -> LibraryTrial {
    LibraryTrial(chapter, runner: try await bareRunner(for: chapter), context: context)
  }

  /// Returns the runner that has the graders and the solution, but none of the learner's code.
  package func bareRunner(for chapter: Chapter) async throws -> URL {
    let name: String = hostsServers ? chapter.bareServerRunnerName : chapter.bareRunnerName
    return try await products.upToDate("\(name).\(URL.keptExtension)") {
      try await build(name, activity: "building the grader for chapter \(chapter.number)").kept()
    }
  }

  /// Returns an executable for the less common subcommands.
  func executable(_ required: ExecutableRequired) async throws -> URL {
    try await products.upToDate(required.rawValue) {
      try await build(required.rawValue, activity: "building the tools for this command")
    }
  }

  private func build(_ product: String, activity: String) async throws -> URL {
    switch try await products.builder.build(product, activity: activity, console: context.console) {
    case .success(let program): return program
    case .failure(let log): throw await log.workbookError(in: context)
    }
  }

  /// Tries the fast path, and returns nil if the full build has to take over.
  private func buildLibrary(_ submission: Submission) async throws
    -> Result<ChapterProgram, BuildLog>?
  {
    guard let fastPath = try await fastPath(for: submission.chapter) else { return nil }
    let progress = ProgressIndicator(
      "building chapter \(submission.chapter.number) …", console: context.console)
    defer { progress.end() }
    try? FileManager.default.removeItem(at: libraryFailureFile)
    do {
      let result = try await fastPath.program(for: submission, isForDebugger: need == .breakpoints)
      guard need == .breakpoints, case .success(let program) = result,
        try await !DebugSession.canSetBreakpoints(
          in: program, running: submission, context: context)
      else { return result }
      context.console.writeError(
        "The fast path can't set breakpoints, so this run uses the full build.")
    } catch let failure as LibraryFailure {
      try? Data(failure.lines.joined(separator: "\n").utf8).writeIfChanged(to: libraryFailureFile)
    }
    return nil
  }

  /// What the linker or the loader said about the latest library, if that one failed.
  var lastLibraryFailure: [String]? {
    (try? String(contentsOf: libraryFailureFile, encoding: .utf8))?.components(separatedBy: "\n")
  }

  private var libraryFailureFile: URL {
    SubmissionCompiler(context).folder.appendingPathComponent("failure.txt")
  }
}
