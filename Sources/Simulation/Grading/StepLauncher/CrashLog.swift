package import Foundation
internal import Platform

/// The cause and location of a crash, parsed from a child process's output.
///
/// That output includes whatever a learner prints. To keep the search linear, every pattern here
/// starts with a literal, and bounds any repetition that can overlap its next match.
public struct CrashLog: Sendable {
  /// The reason, as a phrase that fits after "crashed:".
  public let reason: String
  /// The position of the innermost stack frame that's in a chapter or solution.
  ///
  /// If there is no such frame, as in macOS release builds, the error message's position is used.
  public let position: SourcePosition?
  /// The frames in a chapter or solution, innermost first.
  let frames: [Backtrace.Frame]
  /// Whether the code was stopped at an arbitrary point: by a limit on time or memory, or by a
  /// stack overflow.
  let isSample: Bool
  /// The innermost frame, if the crash was in the grader and no graded code was on the stack.
  let graderPosition: SourcePosition?
  /// The limit at which the code was stopped, if it didn't crash by itself.
  package let exceededLimit: ExceededLimit?
  /// Whether the backtrace has a line for any frame, even the grader's.
  package let hasLineNumbers: Bool

  /// Parses a child's output. A `#fileID` in an error message is matched against `paths`.
  ///
  /// - Parameter testPaths: The test files to blame if the crash wasn't in a chapter's code.
  public init(_ text: String, signal: Int32?, paths: [String] = [], testPaths: [String] = []) {
    exceededLimit =
      ExceededLimit(markedIn: text) ?? (text.contains("failed to allocate") ? .memory : nil)
    let backtrace = Backtrace(text)
    frames = backtrace.chapterFrames
    hasLineNumbers = backtrace.hasLineNumbers
    position =
      frames.compactMap(\.position).first ?? Self.positionInErrorMessage(in: text, among: paths)
      ?? backtrace.position(inTests: testPaths)
      ?? Self.positionInErrorMessage(in: text, among: testPaths)
    let hasOverflowed: Bool = Self.isBadAccess(signal) && backtrace.depth ?? 0 >= Self.overflowDepth
    isSample = [.loop, .cpuTime, .memory].contains(exceededLimit) || hasOverflowed
    // Memory can run out anywhere, so that doesn't show whose code used it.
    let isInGrader: Bool = position == nil && !backtrace.includesChapter && exceededLimit != .memory
    graderPosition = isInGrader ? backtrace.graderPosition : nil
    reason =
      exceededLimit == .memory
      ? "it exceeded the memory limit"
      : Self.reason(in: text, signal: signal, depth: backtrace.depth)
  }

  /// A bad access at least this many calls deep is taken to be a stack overflow.
  private static let overflowDepth: Int = 200

  private static func isBadAccess(_ signal: Int32?) -> Bool {
    signal == SIGSEGV || signal == SIGBUS
  }

  private static func reason(in text: String, signal: Int32?, depth: Int?) -> String {
    let misuse = /CONTINUATION MISUSE: (.{0,200}?) tried to resume its continuation more than once/
    if let match = text.firstMatch(of: misuse) {
      return "the continuation created in \(match.1) was resumed twice"
    }
    let trap = /(?:Fatal error|Precondition failed|Assertion failed): ([^\n]{0,1000})/
    let runtimeFailure = /Swift runtime failure: ([^*\n]{0,200}?)(?: \*| at |\n)/
    if let match = text.firstMatch(of: trap) ?? text.firstMatch(of: runtimeFailure) {
      return phrase(String(match.1))
    }
    if isBadAccess(signal) {
      guard let depth else { return "it accessed invalid memory, or its stack overflowed" }
      return depth >= overflowDepth
        ? "the stack overflowed (infinite recursion?)" : "it accessed invalid memory"
    }
    if let signal { return "it was terminated by signal \(signal)" }
    return "it exited without an error message"
  }

  private static func phrase(_ text: String) -> String {
    let trimmed = text.trimmingCharacters(in: .whitespaces.union(.init(charactersIn: ".!")))
    return trimmed.isEmpty ? "a fatal error without a message" : trimmed
  }

  private static func positionInErrorMessage(in text: String, among paths: [String])
    -> SourcePosition?
  {
    let errors = text.matches(
      of: /\.swift:(\d+): (?:Fatal error|Precondition failed|Assertion failed)/)
    return errors.lazy.compactMap { error -> SourcePosition? in
      let head = text.utf8[..<error.range.lowerBound].reversed()
      let path = paths.first { path in
        fileIDs(of: path).contains {
          head.starts(with: $0.dropLast(".swift".count).utf8.reversed())
        }
      }
      guard let path, let line = Int(error.1) else { return nil }
      return SourcePosition(file: path, line: line)
    }.first
  }

  /// Returns the possible `#fileID` values for a file, such as `Chapter01/State.swift`.
  private static func fileIDs(of path: String) -> [String] {
    let parts = path.split(separator: "/")
    guard parts.count >= 3, let name = parts.last else { return [path] }
    if parts[0] == "Tests" { return ["/\(name)"] }
    let linked = "\(parts[0].dropLast())\(parts[1].prefix(2))/\(name)"
    let loaded = "\(ChapterProgram.pluginModule)/\(name)"
    return parts[0] == "Chapters" ? [linked, loaded] : [linked]
  }

  /// The length at which a printed line is cut. Whatever shows the line may cut it shorter.
  package static let maxLineLength: Int = 1_000

  /// Returns the last twelve lines before the runtime's own output begins. "…" marks any cut.
  package static func printedLines(in output: Data) -> [String] {
    var end: Data = output.suffix(256 << 10)
    // A loop's output has thousands of lines, which are slow to examine.
    if let marker = end.range(of: Data(ExceededLimit.loop.marker.utf8)) {
      end = end[..<marker.lowerBound].suffix(4 << 10)
    }
    let newline: UInt8 = UInt8(ascii: "\n")
    let startsMidLine: Bool =
      end.startIndex > output.startIndex && output[end.startIndex - 1] != newline
    let text: String = (startsMidLine ? "…" : "") + String(decoding: end, as: UTF8.self)
    let runtimePrefixes = [
      "*** ", "swift-runtime: ", "Thread ", "Fatal error", "watchdog: ", "Backtrace took", "💣",
      "SWIFT TASK", "_Concurrency/", "Swift/", "Crash: ", "Illegal instruction",
    ]
    let trap = /(?:Fatal error|\.swift:\d+: (?:Precondition|Assertion) failed):/
    let lines = text.split(separator: "\n").prefix { line in
      !line.contains(trap) && !runtimePrefixes.contains { line.hasPrefix($0) }
    }
    return lines.suffix(12).map { line in
      let start: Substring = line.prefix(maxLineLength)
      return start.endIndex == line.endIndex ? String(line) : start + "…"
    }
  }
}
