internal import CLI
internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import Synchronization

/// A command that a chapter tells learners to try on broken code, and its expected output.
struct Experiment: Hashable, Sendable {
  /// A code block in a Markdown file, from a given line to the block's end.
  struct Transcript: Hashable, Sendable {
    let path: String
    let firstLine: String
  }

  /// The arguments after `swift run workbook`.
  let command: String
  let position: SourcePosition
  var exitCode: Int32 = 0
  /// The lines of a script to pass with `--script`.
  var input: [String] = []
  /// Phrases that the output must contain, ignoring line wrapping. "||" separates alternatives.
  var phrases: [String] = []
  /// Transcripts whose lines must all appear in the output.
  var transcripts: [Transcript] = []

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

  /// Describes how a run differs from the expected result, or returns nil if it matches.
  func mismatch(exitCode actualCode: Int32, output: String, quotedLines: [String]) -> String? {
    func collapsed(_ text: String) -> String {
      text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }
    let (lines, unwrapped) = (output.components(separatedBy: "\n"), collapsed(output))
    let missingText =
      phrases.first {
        !collapsed($0).components(separatedBy: " || ").contains(where: unwrapped.contains)
      }
      ?? quotedLines.first { !lines.contains($0) }
    let badExit = actualCode == exitCode ? nil : "exited with \(actualCode) instead of \(exitCode)"
    guard let problem = badExit ?? missingText.map({ "didn't print '\($0)'" }) else { return nil }
    let tail = lines.suffix(30).joined(separator: "\n").trimmed
    return "`\(command)` \(problem). Its output ends with:\n\(tail)"
  }
}

/// Runs experiments, and caches successful results.
struct ExperimentRunner {
  private let context: CommandContext
  private let passedExperiments: ResultCache<Bool>

  init(toolchain: String, context: CommandContext) throws {
    self.context = context
    // A command can use any part of the workbook, so any source change invalidates the cache.
    let code = try GraderSources(context: context)
      .digest(of: ["Package.swift", "Sources", "Solutions"])
    // Commands also read the hints and the steps' earlier versions.
    let pages = context.chapters.flatMap { [$0.stepsPath, $0.hintsPath] }
      .map { (try? context.read($0)) ?? "" }
    passedExperiments = try ResultCache(
      folder: context.url("\(Certifier.folder)/experiments"),
      version: ContentHash.digest(of: [toolchain, code] + pages))
  }

  /// Runs each experiment on the entry's code and its other answers, and describes the first
  /// failure.
  func firstFailure(in experiments: [Experiment], job: GradingJob) async throws -> String? {
    for var experiment in experiments {
      if let failure = try await failure(of: experiment, on: job.files, job.chapter) {
        return failure
      }
      // A transcript has the solution's times and line numbers.
      experiment.transcripts = []
      for (name, files) in job.otherAnswers {
        guard let failure = try await failure(of: experiment, on: files, job.chapter) else {
          continue
        }
        return "on the answer '\(name)', \(failure)"
      }
    }
    return nil
  }

  private func failure(of experiment: Experiment, on files: [String: String], _ chapter: Chapter)
    async throws -> String?
  {
    let quotedLines = try experiment.quotedLines(in: context)
    // Hash the comments too, because they affect the line numbers in a transcript.
    let inputs = [
      files.sorted { $0.key < $1.key }.map(\.value), experiment.input, experiment.phrases,
      quotedLines, [experiment.command, "\(experiment.exitCode)"],
    ]
    let key = ContentHash.digest(of: inputs.map(ContentHash.digest(of:)))
    guard passedExperiments[key] == nil else { return nil }
    context.console.showProgress("running `\(experiment.command)` …", isMilestone: false)
    let (code, output) = try await run(experiment, on: Submission(files, chapter: chapter))
    let mismatch = experiment.mismatch(exitCode: code, output: output, quotedLines: quotedLines)
    if mismatch == nil { try passedExperiments.store(true, for: key) }
    return mismatch
  }

  private func run(_ experiment: Experiment, on submission: Submission) async throws -> (
    Int32, String
  ) {
    let output = Mutex("")
    let console = Console.capturing { text in output.withLock { $0 += text } }
    let exitCode = try await context.withSubmissions([submission], console: console) { sandbox in
      var arguments = experiment.command.split(separator: " ").map(String.init)
      if !experiment.input.isEmpty {
        let script = ".workbook/script"
        try sandbox.write(experiment.input.joined(separator: "\n") + "\n", to: script)
        arguments += ["--script", sandbox.url(script).path]
      }
      guard let runCommand = sandbox.runCommand else {
        throw WorkbookError("Experiments can run only as part of a command.")
      }
      return await runCommand(arguments, sandbox)
    }
    return (exitCode, output.withLock { $0 })
  }
}
