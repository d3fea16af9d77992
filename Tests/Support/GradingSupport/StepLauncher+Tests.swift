public import Foundation
public import Grading
import TestSupport

extension StepLauncher {
  /// Returns a step launcher for use in this package's tests.
  public static func forTests(chapter: Chapter, anchor: AnyClass) -> StepLauncher {
    let executable = products(anchor: anchor).appendingPathComponent(chapter.runnerName)
    return StepLauncher(program: ChapterProgram(executable: executable), root: root)
  }

  /// Returns the folder with the executables that were built along with the tests.
  ///
  /// - Parameter anchor: Any class in the test target, used to locate the test bundle on macOS.
  public static func products(anchor: AnyClass) -> URL {
    #if os(macOS)
      Bundle(for: anchor).bundleURL.deletingLastPathComponent()
    #else
      Bundle.main.bundleURL
    #endif
  }

  public var executableURL: URL { program.executable }

  /// The workbook's top-level folder.
  public static let root: URL = .repositoryRoot
}
