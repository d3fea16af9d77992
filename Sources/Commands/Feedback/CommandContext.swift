package import Foundation
package import Grading
package import Platform
package import SwiftSource

/// The environment that a command runs in, including the workbook's files, a console, and a clock.
package struct CommandContext: Sendable {
  /// The workbook's top-level folder.
  package let root: URL
  package var console: Console
  package var clock: WallClock
  package var environment: [String: String]
  /// The running executable. The package's other products are in the same folder.
  package var executable: URL?
  package var currentDirectory: URL = URL(fileURLWithPath: FileManager.default.currentDirectoryPath)
  /// Where the learner's Swift files are, if they aren't in `root`. Set by `--of`.
  package var learnerWork: LearnerWork?
  /// The folder that contains `.workbook`, if it isn't `root`.
  package var outputRoot: URL?
  /// Runs another of the executable's commands in a context, and returns its exit code.
  package var runCommand: (@Sendable ([String], CommandContext) async -> Int32)?
  /// Replaces the real compiler and graders for the code that a command is about to write.
  package var evaluator: (any SubmissionEvaluator)?

  package init(
    root: URL, console: Console, clock: WallClock = .system, environment: [String: String] = [:],
    executable: URL? = nil
  ) {
    self.root = root
    self.console = console
    self.clock = clock
    self.environment = environment
    self.executable = executable
  }

  /// Returns a context for another copy of the workbook. That copy builds its own executables.
  package func withRoot(_ root: URL) -> CommandContext {
    CommandContext(root: root, console: console, clock: clock, environment: environment)
  }

  /// Returns a context that reads the learner's Swift files from `path` and never changes them.
  package func forLearner(in path: String) throws -> CommandContext {
    forLearner(try LearnerWork(in: SentFiles(at: path), workbook: root))
  }

  package func forLearner(_ work: LearnerWork) -> CommandContext {
    var context: CommandContext = self
    context.learnerWork = work
    let isThisWorkbook: Bool = work.root.path == root.realPath.path
    let paths: [String: String] =
      isThisWorkbook ? [:] : work.actualPaths(showingOthersWith: displayPath)
    context.console = console.describing(.learner(folder: work.path), at: paths)
    return context
  }

  /// A context for results in JSON, which are the same wherever the learner's work is.
  package var forJSON: CommandContext {
    var context: CommandContext = self
    context.console = console.describing(.own)
    return context
  }

  /// Warns about sent work that isn't used, and about any files that the solution supplies.
  ///
  /// Every command that takes someone else's work calls this once for each path.
  package func warnAboutSentWork(for chapters: [Chapter]) {
    guard let learnerWork else { return }
    for warning in learnerWork.warnings { console.writeWarning(warning) }
    if let warning = learnerWork.warning(aboutSuppliedFilesOf: chapters) {
      console.writeWarning(warning)
    }
  }

  package func url(_ path: String) -> URL {
    if let learnerWork, path.hasPrefix("Chapters/"), !path.hasSuffix(".md") {
      return learnerWork.url(path)
    }
    return (path.hasPrefix(".workbook/") ? outputRoot ?? root : root).appendingPathComponent(path)
  }

  package func fileExists(_ path: String) -> Bool {
    FileManager.default.fileExists(atPath: url(path).path)
  }

  /// Returns a path to `file` that works in the user's shell. It's relative if they're in `root`.
  package func displayPath(of file: URL) -> String {
    guard currentDirectory.realPath.path == root.realPath.path else { return file.path }
    return String(file.path.trimmingPrefix(root.path + "/"))
  }

  /// Returns the sorted paths of the Swift files that SwiftPM compiles for one of the workbook's
  /// folders, including those in subfolders.
  package func swiftFiles(in folder: String) -> [String] {
    TargetFiles(in: url(folder), path: folder).swiftFiles
  }

  /// Returns the contents of one of the workbook's text files, which must be UTF-8.
  package func read(_ path: String) throws -> String {
    guard let data = try? Data(contentsOf: url(path)) else {
      let name: String = console.style.path(path)
      guard fileExists(path) else { throw WorkbookError("\(name) is missing.") }
      throw WorkbookError(
        "Can't read \(name). Check that it's a text file and that you have permission.")
    }
    if let text = String(normalizing: data) { return text }
    let lines: [String] = SourceFile(String(decoding: data, as: UTF8.self)).lines
    let index: Int = lines.firstIndex { $0.contains("\u{FFFD}") } ?? 0
    throw WorkbookError(
      "\(console.style.path(path)) isn't valid UTF-8 (see line \(index + 1)). Choose UTF-8 in your "
        + "editor and save the file again.")
  }

  /// Writes a file atomically, so that readers never see a partial write.
  package func write(_ text: String, to path: String) throws {
    do {
      try FileManager.default.createDirectory(
        at: url(path).deletingLastPathComponent(), withIntermediateDirectories: true)
      try Data(text.utf8).write(to: url(path), options: .atomic)
    } catch {
      throw WorkbookError(
        "Can't write \(path). The folder may be read-only, or the disk may be full.")
    }
  }
}

extension CommandContext {
  /// Returns the files in the learner's folder for a chapter that can affect its build.
  package func files(of chapter: Chapter) -> TargetFiles {
    if let learnerWork { return learnerWork.files(of: chapter) }
    let folder = "Chapters/\(chapter.folder)"
    return TargetFiles(in: url(folder), path: folder)
  }

  /// Returns the paths of the chapter's Swift files that didn't come with the workbook.
  package func addedFiles(in chapter: Chapter) -> [String] {
    files(of: chapter).swiftFiles.filter { !chapter.paths.contains($0) }
  }

  /// Returns a watcher for the chapters' files, including any that are added later.
  package func watcher(for chapters: [Chapter]) -> FileWatcher {
    FileWatcher { chapters.flatMap { files(of: $0).allPaths.map(url) } }
  }

  package func solution(of chapter: Chapter) throws -> ReferenceSolution {
    try chapter.solution(reading: read)
  }

  /// Returns the files that a learner starts with: the skeleton and any inherited files.
  package func starterFiles(of chapter: Chapter) throws -> [(path: String, text: String)] {
    try starterFiles(of: chapter, solution: solution(of: chapter))
  }

  package func starterFiles(of chapter: Chapter, solution: ReferenceSolution) throws -> [(
    path: String, text: String
  )] {
    let skeleton = (path: chapter.statePath, text: solution.skeleton)
    let inherited = zip(chapter.paths, chapter.solutionPaths).dropFirst()
    return try [skeleton] + inherited.map { ($0, try read($1)) }
  }
}
