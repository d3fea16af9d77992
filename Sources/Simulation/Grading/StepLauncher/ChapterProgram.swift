public import Foundation
public import Platform

/// A chapter's runner, together with the submission that it should run as the learner's code.
public struct ChapterProgram: Hashable, Sendable {
  /// The module name that a submission gets when it's compiled into a library.
  public static let pluginModule = "LoadedChapter"
  /// The name of that library's file.
  package static let pluginFile: String = "chapter.so"
  /// The class that the runner looks up to find that library's `State`.
  public static let holderClass = "LoadedStateHolder"

  public let executable: URL
  /// The shared library to load; nil to use the chapter that is linked into the runner.
  public let plugin: URL?

  public init(executable: URL, plugin: URL? = nil) {
    self.executable = executable
    self.plugin = plugin
  }

  /// Returns the child process that runs this program with the given arguments.
  public func process(_ arguments: [String], environment: [String: String]) -> ChildProcess {
    ChildProcess(
      executable: executable, arguments: (plugin.map { ["--load", $0.path] } ?? []) + arguments,
      environment: environment)
  }
}
