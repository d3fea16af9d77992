import Foundation
import Grading
import GradingSupport
import Platform

/// The text of the test files that a learner may have edited.
enum TestSources {
  static var all: [String] { texts(in: "Tests/ChapterTests") + texts(in: "Tests/Experiments") }

  /// Whether there are experiments that `.simulated` doesn't run, as far as their text shows.
  static var hasUnsimulatedTests: Bool {
    texts(in: "Tests/Experiments").contains { text in
      text.contains("XCTestCase") || text.contains("@Test") && !text.contains(".simulated")
        || text.contains(/(?m)^@Test(?!.*\.simulated)/)
    }
  }

  private static func texts(in folder: String) -> [String] {
    TargetFiles(in: StepLauncher.root.appending(path: folder), path: folder).swiftFiles.map {
      path in
      let data = try? Data(contentsOf: StepLauncher.root.appending(path: path))
      return String(decoding: data ?? Data(), as: UTF8.self)
    }
  }
}
