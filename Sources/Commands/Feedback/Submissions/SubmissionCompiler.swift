internal import Contracts
package import Foundation
package import Grading
internal import Platform

/// The fast path: compiles only the submission, producing a library that a prebuilt runner loads.
///
/// Libraries are cached by content. The fast path bypasses SwiftPM and depends on the toolchain's
/// layout, so each new library must first pass a test in which the runner loads it. Where the fast
/// path is off, a portable library can still tell whether code passes.
package struct SubmissionCompiler: Sendable {
  private let runner: URL
  /// The fast path's toolchain, or nil to build portable libraries.
  private let toolchain: Toolchain?
  private let context: CommandContext
  private let products: URL
  private let cache: URL
  private let capacity: Int
  /// Whether to include what a debugger needs to show variables, which takes longer to compile.
  package var isForDebugger: Bool = false

  /// Returns nil if the fast path is unavailable or turned off.
  ///
  /// - Parameters:
  ///   - runner: The chapter's runner, in the folder where it was built.
  ///   - copy: A copy of that runner to use instead.
  ///   - cache: The cache's name, and how many libraries it keeps per chapter.
  package init?(
    runner: URL, copy: URL? = nil, cache: (name: String, capacity: Int) = ("learner", 50),
    context: CommandContext
  ) {
    products = runner.deletingLastPathComponent()
    guard Self.reasonForFullBuild(in: context, products: products) == nil,
      let toolchain = Toolchain()
    else { return nil }
    self.runner = copy ?? runner
    self.toolchain = toolchain
    self.context = context
    self.cache = products.appendingPathComponent(
      "Submissions/\(cache.name)/\(runner.lastPathComponent)")
    capacity = cache.capacity
  }

  /// Creates a compiler of portable libraries, which assume nothing about the toolchain's layout.
  ///
  /// They have no line numbers, so a crash in one of them can't be shown to the learner.
  package init(portableFor runner: URL, context: CommandContext) {
    (self.runner, self.context, toolchain, capacity) = (runner, context, nil, 20)
    products = runner.deletingLastPathComponent()
    cache = products.appendingPathComponent("Submissions/portable/\(runner.lastPathComponent)")
  }

  /// Returns why the fast path is off, as a phrase that fits after "because", or nil if it's on.
  package static func reasonForFullBuild(in context: CommandContext, products: URL) -> String? {
    if context.wantsFullBuild { return "WORKBOOK_FULL_BUILD is set" }
    if Toolchain() == nil { return "the fast path needs a standard Linux toolchain" }
    // The fast path doesn't optimize.
    let isDebug = products.lastPathComponent.lowercased().hasPrefix("debug")
    return isDebug ? nil : "this isn't a debug build"
  }

  /// Compiles a submission, or finds it in the cache.
  ///
  /// A compiler, linker, or loader failure isn't necessarily the submission's fault.
  package func compile(_ submission: Submission) async throws -> Result<ChapterProgram, BuildLog> {
    let arguments = arguments(for: submission)
    let inputs = moduleFingerprint + arguments.joined(separator: " ")
    let folder = cache.appendingPathComponent(submission.digest(context: inputs))
    let library = folder.appendingPathComponent(ChapterProgram.pluginFile)
    let program = ChapterProgram(executable: runner, plugin: library)
    let manager = FileManager.default
    // A power failure or a full disk can leave a cached library incomplete.
    let checksumFile = folder.appendingPathComponent("checksum")
    if let recorded = try? Data(contentsOf: checksumFile),
      recorded == (try? Self.fileChecksum(of: library))
    {
      try? manager.setAttributes([.modificationDate: context.clock.now], ofItemAtPath: folder.path)
      return .success(program)
    }
    evictLeastRecentlyUsed()
    // Other processes may be compiling the same submission, so each works in its own folder.
    let workFolder = folder.appendingPathComponent(UUID().uuidString)
    defer { try? manager.removeItem(at: workFolder) }
    try submission.write(to: workFolder)
    try Data(Self.holderSource(for: submission.chapter).utf8)
      .write(to: workFolder.appendingPathComponent(Self.holderFile))
    let builtLibrary = workFolder.appendingPathComponent(library.lastPathComponent)
    let (output, isLoadable) = try await buildAndLoad(builtLibrary, arguments, in: workFolder)
    guard isLoadable else { return .failure(BuildLog(lines: output, root: workFolder)) }
    try Data(output.joined(separator: "\n").utf8).write(to: folder.appending(path: Self.logFile))
    try Self.fileChecksum(of: builtLibrary).write(to: checksumFile)
    guard rename(builtLibrary.path, library.path) == 0 else {
      throw WorkbookError("Can't write \(library.path).")
    }
    return .success(program)
  }

  /// Returns what the compiler said about a program's library, or nil if it has no library.
  package static func log(of program: ChapterProgram) -> BuildLog? {
    guard let folder = program.plugin?.parent,
      let text = try? String(contentsOf: folder.appending(path: logFile), encoding: .utf8)
    else { return nil }
    return BuildLog(lines: text.components(separatedBy: "\n"), root: folder)
  }

  private static let logFile: String = "log"

  private static func fileChecksum(of file: URL) throws -> Data {
    Data(checksum(Array(try Data(contentsOf: file))).bytes)
  }

  /// Builds a library and has the runner load it, stopping at the first command that fails.
  private func buildAndLoad(_ library: URL, _ arguments: [String], in folder: URL) async throws
    -> (output: [String], isLoadable: Bool)
  {
    let commands =
      toolchain?.commands(compiling: arguments, into: library, isForDebugger: isForDebugger)
      ?? [Toolchain.portableCommand(compiling: arguments, into: library)]
    return try await context.withCompilerEnvironment { context in
      let children = commands.map {
        ChildProcess(
          executable: URL(fileURLWithPath: $0[0]), arguments: Array($0.dropFirst()),
          environment: context.environment, directory: folder)
      }
      let loadTest = ChapterProgram(executable: runner, plugin: library)
        .process([], environment: context.environment)
      var output: [String] = []
      for child in children + [loadTest] {
        let (lines, status) = try await child.output()
        guard status == .exited(0) else { return (lines, false) }
        output += lines
      }
      return (output, true)
    }
  }

  /// Returns the compiler's arguments.
  ///
  /// The paths are relative, so that messages and backtraces name the learner's own files.
  private func arguments(for submission: Submission) -> [String] {
    let flags = CommandContext.compilerFlags(
      module: ChapterProgram.pluginModule, chapter: submission.chapter.number, products: products)
    let debugInfo = toolchain == nil ? "-gnone" : isForDebugger ? "-g" : "-gline-tables-only"
    let options = [
      "-whole-module-optimization", debugInfo,
      "-file-compilation-dir", sourceRoot.path,
      // Let the code refer to its module by the name that SwiftPM gives it.
      "-module-alias",
      "Chapter\(submission.chapter.folder.prefix(2))=\(ChapterProgram.pluginModule)",
    ]
    return flags + options + submission.pathsToCompile(in: context) + [Self.holderFile]
  }

  /// The folder that the debug information's paths are relative to.
  private var sourceRoot: URL {
    isForDebugger ? context.learnerWork?.root ?? context.root : context.root
  }

  /// A fingerprint of the modules that a submission depends on. The graders aren't among them.
  private var moduleFingerprint: String {
    ["Raft", "Contracts"].flatMap { Self.stamps(of: $0, in: products.path) }.joined()
  }

  /// Returns a `FileStamp` for each file of a built module. A module can be a file or a folder.
  package static func stamps(of module: String, in products: String) -> [String] {
    CommandContext.moduleFolders(in: products).map { "\($0)/\(module).swiftmodule" }
      .flatMap { FileStamp.stamp(forFile: $0).map { [$0] } ?? FileStamp.stamps(inDirectory: $0) }
  }

  private static let holderFile = "\(ChapterProgram.holderClass).swift"

  /// Returns the code that exposes `State`. As in a full build, this code compiles only if `State`
  /// is public and conforms to the chapter's contract.
  private static func holderSource(for chapter: Chapter) -> String {
    """
    import Contracts

    public final class \(ChapterProgram.holderClass): StateHolder {
      public typealias PublicState = State
      public static var state: Any { State.self as any \(chapter.contractName).Type }
    }

    """
  }

  /// Makes room for one more library.
  private func evictLeastRecentlyUsed() {
    let manager = FileManager.default
    guard let names = try? manager.contentsOfDirectory(atPath: cache.path), names.count >= capacity
    else { return }
    func lastUse(of path: String) -> Date {
      (try? manager.attributesOfItem(atPath: path))?[.modificationDate] as? Date ?? .distantPast
    }
    let entries = names.map { "\(cache.path)/\($0)" }.map { (path: $0, date: lastUse(of: $0)) }
    for old in entries.sorted(by: { $0.date > $1.date }).dropFirst(capacity * 4 / 5) {
      try? manager.removeItem(atPath: old.path)
    }
  }
}
