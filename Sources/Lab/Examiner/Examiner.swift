public import Foundation
internal import Platform
internal import Simulator

/// The parent's side of grading: one child process a step, so that a trap, an endless loop or
/// `exit()` costs that step and no other. This process never runs code under test.
public struct Examiner: Sendable {
  public let program: ChapterProgram
  private let root: URL
  private let draws: Bool
  private let runs: Int
  private let files: [String: SourceFile]

  /// Where the pictures of broken rules are, from the workbook's folder on.
  public static let pictures = ".workbook/pictures"

  /// The seconds that a step may take in all, however slow the machine is.
  public static let limit = Duration.seconds(60)

  /// With more runs, a step may take more of them.
  private var limit: Duration { Self.limit + .seconds(runs) }

  /// The bytes that a child may print. What comes after them is lost, its last words as well.
  public static let outputLimit = 16 << 20

  /// - Parameters:
  ///   - program: the runner, and the submission that it loads.
  ///   - root: the workbook's folder.
  ///   - draws: whether a learner's broken rule leaves a picture there, where it can be drawn.
  ///   - runs: how many more clusters are played than the checks of a chapter's last step do.
  ///   - files: the texts of the learner's files, by path, where they do not stand in the workbook.
  public init(
    program: ChapterProgram, root: URL, draws: Bool = true, runs: Int = 0,
    files: [String: String] = [:]
  ) {
    self.program = program
    self.root = root
    self.draws = draws
    self.runs = runs
    self.files = files.mapValues(SourceFile.init)
  }

  /// Grades one step.
  ///
  /// - Throws: where the runner cannot be started, or has no such chapter.
  public func verdict(on step: Step, of chapter: Chapter, subject: Subject) async throws -> Verdict
  {
    let folder = FileManager.default.temporaryDirectory
      .appendingPathComponent("workbook-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let report = folder.appendingPathComponent("report")
    let log = folder.appendingPathComponent("log")
    _ = FileManager.default.createFile(atPath: log.path, contents: nil)
    let child = program.process(
      ["check", step.number, "--subject", subject.rawValue, "--report", report.path]
        + (runs > 0 ? ["--runs", "\(runs)"] : []) + pictureArguments(for: step, subject),
      environment: Self.environment)
    let output = try FileHandle(forWritingTo: log)
    let end = try await child.run(output: output, limit: limit)
    try? output.close()
    let lines = ReportLine.read((try? Data(contentsOf: report)) ?? Data())
    let printed = Self.end(of: log)
    // The file that holds the steps comes first.
    let paths = subject == .solution ? chapter.solutionPaths : chapter.paths
    let ended = EndedChild(
      lines: lines, text: printed.text, end: end, limit: limit,
      isCutOff: printed.size >= Self.outputLimit)
    guard !lines.isEmpty else { throw RunnerFailed(output: printed.text) }
    return ended.verdict(
      on: step, file: paths[0], source: sourceFile(paths[0]),
      others: paths.dropFirst().map { ($0, sourceFile($0)) }, earlier: chapter.requiredSteps)
  }

  /// Has the child leave a picture, and takes away that of the last time.
  private func pictureArguments(for step: Step, _ subject: Subject) -> [String] {
    guard draws, subject == .learner else { return [] }
    let folder = root.appendingPathComponent(Self.pictures)
    try? FileManager.default.removeItem(
      at: folder.appendingPathComponent("\(step.number).html"))
    return ["--pictures", folder.path]
  }

  /// Grades every step of a chapter, one per core, and reports each verdict as it arrives.
  public func verdicts(
    on chapter: Chapter, subject: Subject,
    progress: @escaping @Sendable (Verdict) -> Void = { _ in }
  ) async throws -> [Verdict] {
    try await withThrowingTaskGroup(of: (Int, Verdict).self) { group in
      var verdicts: [Int: Verdict] = [:]
      // Cluster steps take longest, so they start first and don't hold up the end.
      let steps = Array(chapter.steps.enumerated())
      let ordered = steps.filter(\.1.functions.isEmpty) + steps.filter { !$1.functions.isEmpty }
      let cores = ProcessInfo.processInfo.activeProcessorCount
      for (started, (index, step)) in ordered.enumerated() {
        if started >= cores, let (done, verdict) = try await group.next() {
          verdicts[done] = verdict
          progress(verdict)
        }
        group.addTask { (index, try await verdict(on: step, of: chapter, subject: subject)) }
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
  static func end(of log: URL) -> (text: String, size: Int) {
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
public struct RunnerFailed: Error, CustomStringConvertible {
  public let output: String
  public var description: String {
    output.isEmpty ? "the grader did not start" : output
  }
}
