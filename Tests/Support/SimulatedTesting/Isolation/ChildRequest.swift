import Foundation

/// What a child process must run, and where it must put the results.
struct ChildRequest: Codable, Sendable {
  /// The environment variable that holds the request, as JSON.
  static let variable: String = "WORKBOOK_TEST_REQUEST"

  /// The request that this process was started with, or nil if it isn't a child.
  static let current: ChildRequest? = getenv(variable).flatMap {
    try? JSONDecoder().decode(Self.self, from: Data(String(cString: $0).utf8))
  }

  let testID: String
  /// The position of the case to run, or nil to list the cases instead.
  let caseIndex: Int?
  let runsOnlyFirstSeed: Bool
  /// Whether each run gets only as many jobs as a grader's does.
  let isTrial: Bool
  /// A compiled submission for `underTest` to use instead of the learner's code.
  let plugin: URL?
  let folder: URL

  var reportFile: URL { folder.appendingPathComponent("report") }
  var logFile: URL { folder.appendingPathComponent("log") }
  var eventsFile: URL { folder.appendingPathComponent("events") }
  var attachmentsFolder: URL { folder.appendingPathComponent("attachments") }

  /// The regular expression that selects the test.
  var filter: String { NSRegularExpression.escapedPattern(for: testID) }

  var json: String {
    get throws { String(decoding: try JSONEncoder().encode(self), as: UTF8.self) }
  }
}
