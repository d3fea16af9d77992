internal import CLI
internal import ClusterTools
internal import Foundation
internal import Grading
internal import Platform
internal import Synchronization

/// A command that a chapter tells learners to try on broken code, and what it must print.
struct Experiment: Hashable, Sendable {
  /// A code block in a Markdown file, from a given line to the block's end.
  struct Transcript: Hashable, Sendable {
    let path: String
    let firstLine: String
  }

  /// What follows `swift run workbook`.
  let command: String
  let position: SourcePosition
  var exitCode: Int32 = 0
  /// The lines of a script to pass with `--script`.
  var input: [String] = []
  /// Phrases that the output must contain, wherever its lines are wrapped.
  var phrases: [String] = []
  /// Transcripts whose every line must be in the output.
  var transcripts: [Transcript] = []

  /// Returns the lines of the transcripts.
  func quotedLines(in context: CommandContext) throws -> [String] {
    try transcripts.flatMap { transcript in
      let lines = try context.read(transcript.path).components(separatedBy: "\n")
        .drop { $0.trimmed != transcript.firstLine }.prefix { !$0.hasPrefix("```") }
      guard !lines.isEmpty else {
        throw WorkbookError("\(position): \(transcript.path) has no line '\(transcript.firstLine)'")
      }
      return lines
    }
  }

  /// Describes how a run differs from what's expected, or returns nil if it doesn't.
  func mismatch(exitCode actual: Int32, output: String, quotedLines: [String]) -> String? {
    func collapsed(_ text: String) -> String {
      text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }
    let (lines, unwrapped) = (output.components(separatedBy: "\n"), collapsed(output))
    let missing =
      phrases.first { !unwrapped.contains(collapsed($0)) }
      ?? quotedLines.first { !lines.contains($0) }
    guard actual != exitCode || missing != nil else { return nil }
    let problem =
      actual != exitCode
      ? "exited with \(actual) instead of \(exitCode)" : "didn't print '\(missing ?? "")'"
    let tail = lines.suffix(30).joined(separator: "\n").trimmed
    return "`\(command)` \(problem). Its output ends with:\n\(tail)"
  }
}

/// Runs experiments, and remembers those that passed.
struct ExperimentRunner {
  private let context: CommandContext
  private let passed: ResultCache<Bool>

  init(toolchain: String, in context: CommandContext) throws {
    self.context = context
    // A command can use any part of the workbook.
    let code = try GraderSources(context: context)
      .digest(of: ["Package.swift", "Sources", "Solutions"])
    passed = try ResultCache(
      in: context.url("\(Certifier.folder)/experiments"),
      version: ContentHash.digest(of: [toolchain, code]))
  }

  /// Runs the experiments with the entry as the learner's code, and describes the first failure.
  func firstFailure(of experiments: [Experiment], with job: GradingJob) async throws -> String? {
    for experiment in experiments {
      let quoted = try experiment.quotedLines(in: context)
      // Comments count here, because a transcript may have a line number in it.
      let inputs = [
        job.files.sorted { $0.key < $1.key }.map(\.value), experiment.input, experiment.phrases,
        quoted, [experiment.command, "\(experiment.exitCode)"],
      ]
      let key = ContentHash.digest(of: inputs.map(ContentHash.digest(of:)))
      guard passed[key] == nil else { continue }
      context.console.showProgress("running `\(experiment.command)` …", isMilestone: false)
      let (exitCode, output) = try await run(experiment, with: job)
      let mismatch = experiment.mismatch(exitCode: exitCode, output: output, quotedLines: quoted)
      if let mismatch { return mismatch }
      try passed.store(true, for: key)
    }
    return nil
  }

  private func run(_ experiment: Experiment, with job: GradingJob) async throws -> (Int32, String) {
    let output = Mutex("")
    let console = Console.capturing { text in output.withLock { $0 += text } }
    let submission = Submission(job.files, of: job.chapter)
    let exitCode = try await context.substituting([submission], on: console) { learner in
      var arguments = experiment.command.split(separator: " ").map(String.init)
      if !experiment.input.isEmpty {
        let script = ".workbook/script"
        try learner.write(experiment.input.joined(separator: "\n") + "\n", to: script)
        arguments += ["--script", learner.url(script).path]
      }
      return await CommandDispatcher(commands: ClusterCommands.all, console: console)
        .run(arguments) { learner }
    }
    return (exitCode, output.withLock { $0 })
  }
}
