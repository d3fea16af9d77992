import Foundation
import Platform

/// What the processes of one `swift test` command have found so far.
///
/// XCTest has a process of its own, and Swift Build starts one for each test target. They run one
/// after another, and any of them may be the last.
struct RunRecord: Codable, Sendable {
  /// Identifies the `swift test` process.
  private var command: String = ""
  private var processes: [String] = []
  /// The report on the steps, in the form that `check` uses.
  var stepReport: [String] = []
  /// Whether that report shows a step that fails, and isn't just unwritten.
  var showsBug: Bool = false
  var hasFailedStep: Bool = false
  var failedExperiments: [String] = []
  /// Whether a process has exited with a failure.
  var hasFailed: Bool = false
  /// The contents of the xUnit files and event streams, by path.
  private var outputs: [String: String] = [:]

  var processCount: Int { processes.count }

  /// Returns the record that this process should add to, which is empty if `file` is outdated.
  static func continuing(_ file: URL, command: String, process: String) -> RunRecord {
    var record = (try? JSONDecoder().decode(Self.self, from: Data(contentsOf: file))) ?? Self()
    if record.command != command || record.processes.contains(process) { record = Self() }
    record.command = command
    record.processes.append(process)
    return record
  }

  func write(to file: URL) { try? JSONEncoder().encode(self).write(to: file, options: .atomic) }

  /// The lines that keep a failing run from ending with good news.
  var failureLines: [String] {
    let lines = failedExperiments.unique.sorted().map {
      "The experiment \($0.escapingControlCharacters) failed. The details are above."
    }
    guard lines.isEmpty, hasFailed || hasFailedStep else { return lines }
    return ["At least one test failed. The details are above."]
  }

  /// Puts back the results of earlier processes, which each one overwrites in Swift 6.3.
  mutating func mergeOutputs(arguments: [String]) {
    for path in arguments.values(ofOption: "--xunit-output") {
      merge(path) { earlier, latest in
        guard let end = earlier.range(of: "</testsuites>", options: .backwards),
          let start = latest.range(of: "<testsuites>")
        else { return latest }
        return String(earlier[..<end.lowerBound] + latest[start.upperBound...])
      }
    }
    for path in arguments.values(ofOption: "--event-stream-output-path") { merge(path, using: +) }
  }

  private mutating func merge(_ path: String, using combine: (String, String) -> String) {
    // An editor reads its events from a pipe, which loses nothing.
    let type = try? FileManager.default.attributesOfItem(atPath: path)[.type] as? FileAttributeType
    guard type == .typeRegular, let latest = try? String(contentsOfFile: path, encoding: .utf8)
    else { return }
    guard let earlier = outputs.updateValue(latest, forKey: path) else { return }
    outputs[path] = combine(earlier, latest)
    try? outputs[path]?.write(toFile: path, atomically: false, encoding: .utf8)
  }
}
