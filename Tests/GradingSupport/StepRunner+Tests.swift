public import Foundation
public import Grading

extension StepRunner {
  /// Returns a step runner for use in this package's tests.
  ///
  /// - Parameter anchor: Any class in the test target, used to locate the test bundle on macOS.
  public static func forTests(
    chapter: Chapter, anchor: AnyClass, file: String = #filePath
  ) -> StepRunner {
    #if os(macOS)
      let products = Bundle(for: anchor).bundleURL.deletingLastPathComponent()
    #else
      let products = Bundle.main.bundleURL
    #endif
    let program = ChapterProgram(executable: products.appendingPathComponent(chapter.runnerName))
    return StepRunner(program: program, root: root(file: file))
  }

  public var executableURL: URL { program.executable }

  /// Returns the workbook's root, given a file such as `Tests/SomeTests/File.swift`.
  public static func root(file: String = #filePath) -> URL {
    URL(fileURLWithPath: file)
      .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()
  }
}
