import Foundation

/// The chapters and steps that a `swift test` command names.
///
/// Swift Testing treats a filter as a regular expression, so `1.1` alone would also select step
/// 1.10, and `Chapter1` would also select chapter 10.
package struct TestSelection: Sendable {
  package static let current: Self = Self(
    arguments: CommandLine.arguments, chapter: ProcessInfo.processInfo.environment["CHAPTER"])

  private let filters: [String]
  /// The steps that the filters name, such as "3.2".
  package let steps: [String]
  private let chapters: [Int]
  /// The filters that don't name a step. A chapter's matches only its own number.
  private let patterns: [String]
  /// Whether the command is a plain `swift test`, which covers every chapter.
  package let isWholeWorkbook: Bool
  /// Whether the command writes its results to an xUnit file.
  package let writesXUnit: Bool

  package init(arguments: [String], chapter: String?) {
    filters = arguments.values(ofOption: "--filter")
    let step = /(\d+)\\?\.(\d+) ?/
    let chapterName = /Chapter(\d+)/
    steps = filters.compactMap { $0.wholeMatch(of: step).map { "\($0.1).\($0.2)" } }
    chapters = filters.compactMap { $0.wholeMatch(of: chapterName).flatMap { Int($0.1) } }
    patterns = filters.filter { $0.wholeMatch(of: step) == nil }
      .map { $0.wholeMatch(of: chapterName) == nil ? $0 : $0 + #"(?!\d)"# }
    isWholeWorkbook = filters.isEmpty && (chapter ?? "").isEmpty
    writesXUnit = !arguments.values(ofOption: "--xunit-output").isEmpty
  }

  var hasFilter: Bool { !filters.isEmpty }
  package var namesOnlySteps: Bool { !steps.isEmpty && steps.count == filters.count }

  package func includesAllSteps(of chapter: Int) -> Bool {
    filters.isEmpty || chapters.contains(chapter)
  }

  /// Returns whether a step whose test matches a filter was meant to.
  package func includes(step: String, of chapter: Int, testID: String) -> Bool {
    includesAllSteps(of: chapter) || steps.contains(step) || includes(testID: testID)
  }

  /// Returns whether a filter that doesn't name a step selects a test.
  func includes(testID: String) -> Bool {
    filters.isEmpty || patterns.contains { (try? Regex($0)).map(testID.contains) ?? true }
  }
}

extension [String] {
  /// Returns the values of a command-line option, written as `--name value` or `--name=value`.
  func values(ofOption name: String) -> [String] {
    zip(self, dropFirst()).compactMap { previous, argument in
      if previous == name { return argument }
      return argument.hasPrefix(name + "=") ? String(argument.dropFirst(name.count + 1)) : nil
    }
  }
}
