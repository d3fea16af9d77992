public import Foundation
internal import Platform
internal import Simulator
internal import SwiftSource

/// The parent's side of grading: one child process a step, so that a trap, an endless loop or
/// `exit()` costs that step and no other. This process never runs code under test.
public struct StepRunner: Sendable {
  public let program: ChapterProgram
  private let root: URL
  private let writesPages: Bool
  private let extraRuns: Int
  private let files: [String: SourceFile]

  /// Where the pictures of broken rules are, from the workbook's folder on.
  public static let pagesDirectory = ".workbook/pictures"

  /// The seconds that a step may take in all, however slow the machine is.
  public static let timeout = Duration.seconds(60)

  /// With more runs, a step may take more of them.
  private var timeout: Duration { Self.timeout + .seconds(extraRuns) }

  /// The bytes that a child may print. What comes after them is lost, its last words as well.
  public static let outputLimit = 16 << 20

  /// - Parameters:
  ///   - program: the runner, and the submission that it loads.
  ///   - root: the workbook's folder.
  ///   - draws: whether a learner's broken rule leaves a picture there, where it can be drawn.
  ///   - runs: how many more clusters are played than the checks of a chapter's last step do.
  ///   - files: the texts of the learner's files, by path, where they do not stand in the workbook.
  public init(
    program: ChapterProgram, root: URL, writesPages: Bool = true, extraRuns: Int = 0,
    files: [String: String] = [:]
  ) {
    self.program = program
    self.root = root
    self.writesPages = writesPages
    self.extraRuns = extraRuns
    self.files = files.mapValues(SourceFile.init)
  }

  /// Grades one step.
  ///
  /// - Throws: where the runner cannot be started, or has no such chapter.
  public func grade(_ step: Step, of chapter: Chapter, target: GradingTarget) async throws
    -> StepResult
  {
    let folder = FileManager.default.temporaryDirectory
      .appendingPathComponent("workbook-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let report = folder.appendingPathComponent("report")
    let log = folder.appendingPathComponent("log")
    _ = FileManager.default.createFile(atPath: log.path, contents: nil)
    let child = program.process(
      ["check", step.number, "--subject", target.rawValue, "--report", report.path]
        + (extraRuns > 0 ? ["--runs", "\(extraRuns)"] : []) + pageArguments(for: step, target),
      environment: Self.environment)
    let output = try FileHandle(forWritingTo: log)
    let end = try await child.run(output: output, timeout: timeout)
    try? output.close()
    let lines = ReportLine.read((try? Data(contentsOf: report)) ?? Data())
    let printed = Self.tail(of: log)
    // The file that holds the steps comes first.
    let paths = target == .solution ? chapter.solutionPaths : chapter.paths
    let ended = FinishedProcess(
      report: lines, output: printed.text, exitStatus: end, timeout: timeout,
      isOutputTruncated: printed.size >= Self.outputLimit)
    guard !lines.isEmpty else { throw RunnerError(output: printed.text) }
    return ended.result(
      for: step, file: paths[0], source: sourceFile(paths[0]),
      otherFiles: paths.dropFirst().map { ($0, sourceFile($0)) },
      prerequisites: chapter.requiredSteps)
  }

  /// Has the child leave a picture, and takes away that of the last time.
  private func pageArguments(for step: Step, _ subject: GradingTarget) -> [String] {
    guard writesPages, subject == .learner else { return [] }
    let folder = root.appendingPathComponent(Self.pagesDirectory)
    try? FileManager.default.removeItem(
      at: folder.appendingPathComponent("\(step.number).html"))
    return ["--pictures", folder.path]
  }

  /// Grades every step of a chapter, one per core, and reports each verdict as it arrives.
  public func grade(
    _ chapter: Chapter, target: GradingTarget,
    progress: @escaping @Sendable (StepResult) -> Void = { _ in }
  ) async throws -> [StepResult] {
    try await withThrowingTaskGroup(of: (Int, StepResult).self) { group in
      var verdicts: [Int: StepResult] = [:]
      // Cluster steps take longest, so they start first and don't hold up the end.
      let steps = Array(chapter.steps.enumerated())
      let ordered = steps.filter(\.1.functions.isEmpty) + steps.filter { !$1.functions.isEmpty }
      let cores = ProcessInfo.processInfo.activeProcessorCount
      for (started, (index, step)) in ordered.enumerated() {
        if started >= cores, let (done, verdict) = try await group.next() {
          verdicts[done] = verdict
          progress(verdict)
        }
        group.addTask { (index, try await grade(step, of: chapter, target: target)) }
      }
      for try await (index, verdict) in group {
        verdicts[index] = verdict
        progress(verdict)
      }
      return chapter.steps.indices.compactMap { verdicts[$0] }
    }
  }

  /// The end of what a child printed, which is where a crash stands, and the size of it all.
  ///
  /// Code that prints without an end may go on after the watchdog has stopped it, so the watchdog's
  /// line is looked for from the beginning.
  static func tail(of log: URL) -> (text: String, size: Int) {
    guard let data = try? Data(contentsOf: log) else { return ("", 0) }
    let end = data.suffix(256 << 10)
    var text = String(decoding: end, as: UTF8.self)
    if let found = data.range(of: Data("watchdog: ".utf8)), found.lowerBound < end.startIndex {
      let line = data[found.lowerBound...].prefix { $0 != UInt8(ascii: "\n") }
      text = String(decoding: line, as: UTF8.self) + "\n" + text
    }
    return (text, data.count)
  }

  private func sourceFile(_ path: String) -> SourceFile {
    if let file = files[path] { return file }
    let url = root.appendingPathComponent(path)
    return SourceFile((try? String(contentsOf: url, encoding: .utf8)) ?? "")
  }

  /// What a child needs to be the same every time, and to say where it crashed.
  public static let environment: [String: String] = {
    var environment = ProcessInfo.processInfo.environment
    environment["SWIFT_DETERMINISTIC_HASHING"] = "1"
    environment["SWIFT_BACKTRACE"] =
      "enable=yes,color=no,interactive=no,threads=crashed,images=none,registers=none,"
      + "sanitize=no,cache=yes,limit=32,output-to=stderr"
    return environment
  }()
}

/// The runner did not get as far as the first check.
public struct RunnerError: Error, CustomStringConvertible {
  public let output: String
  public var description: String {
    output.isEmpty ? "the grader did not start" : output
  }
}
