import Foundation
import Grading
import Platform
package import Testing

/// What happened in the child process that ran a test case.
package struct TestReport: Codable, Sendable {
  package struct Issue: Codable, Sendable {
    enum Kind: Codable { case failure, warning, known }

    var kind: Kind = .failure
    /// The virtual time at which it was recorded, if the test has a cluster.
    var time: String?
    package var text: String
    package var location: SourceLocation?
    /// The comment that identifies the issue in the event stream, if Swift Testing has seen it.
    var marker: String?
  }

  struct File: Codable {
    let name: String
    let contents: Data
  }

  /// The seed of the last run, which is the one that failed, if any did.
  package var seed: Int = 1
  package var issues: [Issue] = []
  /// The heading of the step whose `todo` ended the test.
  package var unimplementedStep: String?
  /// The file name and line of that `todo`.
  var todoPosition: String = ""
  /// Whether a run was stopped because it used up its jobs.
  var reachedJobLimit: Bool = false
  /// The reason that the test gave for canceling itself, if it did.
  var cancellation: String?
  /// The events that led to the first failure, and the servers' states, if there's a cluster.
  package var timeline: [String] = []
  /// What the failing run printed, or what every run printed if none failed.
  package var output: [String] = []
  var attachments: [File] = []
  /// The labels of the cases that the process has reached.
  var caseLabels: [String] = []
  /// Swift Testing's description of the case, if the test is parameterized.
  private var caseHeading: String?
  /// Whether the test ran to its end. If not, it crashed, hung, or reached a `todo`.
  var isFinished: Bool = false

  package var failures: [Issue] { issues.filter { $0.kind == .failure } }

  /// Why the test couldn't give a result, if it reached a `todo` before anything failed.
  var blockage: String? {
    guard failures.isEmpty, let label = unimplementedStep else { return nil }
    guard StepID(prefixOf: label) != nil else { return "blocked by the `todo` at \(todoPosition)" }
    return "blocked until you implement step \(label)"
  }

  /// Adds what only Swift Testing knows.
  mutating func add(_ events: EventStream) {
    for (index, issue) in issues.enumerated() {
      guard let messages = issue.marker.flatMap(events.messages(ofIssueWithComment:)) else {
        continue
      }
      issues[index].text = messages.joined(separator: "\n")
    }
    attachments = events.attachments.compactMap { file in
      (try? Data(contentsOf: file)).map { File(name: file.lastPathComponent, contents: $0) }
    }
    caseHeading = events.lastCaseHeading
  }

  /// Shows the output among Swift Testing's own. A run without a filter gets only the last lines.
  package func printOutput(from source: String) {
    guard !output.isEmpty else { return }
    let hasFilter = TestSelection.current.hasFilter
    var lines = output.suffix(hasFilter ? 2_000 : 12).map { $0.printable(maxLength: 1_000) }
    if lines.count < output.count {
      lines.insert(hasFilter ? "…" : "… (add --filter Experiments to see more)", at: 0)
    }
    let heading = caseHeading.map { "\($0) It printed:" } ?? "\(source) printed:"
    Terminal.standardError.write(
      heading.escapingControlCharacters + "\n" + lines.map { "  \($0)\n" }.joined())
  }

  /// Records the issues and attachments in the current test.
  ///
  /// - Parameters:
  ///   - severity: The severity of a failure.
  ///   - showsRun: Whether to add the seed and the timeline to the last failure.
  package func record(severity: Testing.Issue.Severity = .error, showsRun: Bool = true) {
    let run = ["To repeat this run, use @Test(.seed(\(seed)))."] + timeline
    let lastFailure = issues.lastIndex { $0.kind == .failure }
    for (index, issue) in issues.enumerated() {
      let text = (issue.time.map { "At \($0): " } ?? "") + issue.text
      let lines =
        text.split(separator: "\n").map(String.init) + (showsRun && index == lastFailure ? run : [])
      let comment = Comment(
        rawValue: lines.map(\.escapingControlCharacters).joined(separator: "\n"))
      let location = issue.location ?? Test.current?.sourceLocation ?? #_sourceLocation
      switch issue.kind {
      case .failure: Testing.Issue.record(comment, severity: severity, sourceLocation: location)
      case .warning: Testing.Issue.record(comment, severity: .warning, sourceLocation: location)
      case .known: withKnownIssue { _ = Testing.Issue.record(comment, sourceLocation: location) }
      }
    }
    for file in attachments { Attachment.record([UInt8](file.contents), named: file.name) }
  }
}
