internal import Foundation
internal import Platform
internal import RegexBuilder

/// What a child left on its output, read for why it crashed and where.
public struct CrashLog: Sendable {
  /// The reason, as a phrase that fits after "crashed:".
  public let reason: String
  /// The first line of a chapter or solution in the backtrace. Where there is none, as in what was
  /// built for release on macOS, the line that the error itself names.
  public let position: SourcePosition?
  /// The line of the workbook's own code that crashed, where it was no code of a chapter's.
  let graderPosition: SourcePosition?
  /// How the watchdog, or the limit of steps, stopped code that ran without end or blocked its
  /// thread; nil where neither did.
  let hangReason: String?
  /// What the code itself printed, the last lines, without the runtime's report.
  let printed: [String]

  /// - Parameter paths: the files that an error may name by their module: `Chapter01/State.swift`.
  public init(_ text: String, signal: Int32?, paths: [String] = []) {
    position =
      Self.firstPosition(in: text, of: /(?:Chapters|Solutions)\/[^\n:]*\.swift/)
      ?? Self.positionInErrorMessage(in: text, among: paths)
    // A crash in Raft's types or in the contracts is the mistake of the code that called them.
    let first = Self.firstPosition(
      in: text,
      of: /(?:Chapters|Solutions|Sources\/(?!Raft\/|Contracts\/))[^\n:]*\.swift/)
    graderPosition = first.flatMap { $0.file.hasPrefix("Sources/") ? $0 : nil }
    hangReason = Self.hangReason(in: text)
    reason = Self.reason(in: text, signal: signal)
    printed = Self.printed(in: text)
  }

  private static func hangReason(in text: String) -> String? {
    // The first line counts: code that is stopped for one thing may go on for a while.
    switch text.firstMatch(of: /watchdog: this (job computes|job blocks|process takes)/)?.1 {
    case "job computes": "it computes on and on and never suspends (a loop without an end?)"
    case "job blocks": "it blocks its thread, and nothing else can run"
    case nil where text.contains("it suspends again and again and never ends"):
      "it suspends again and again and never ends"
    default: nil
    }
  }

  static let outOfMemory = "it took more memory than it may have"

  private static func reason(in text: String, signal: Int32?) -> String {
    if text.contains("failed to allocate") || text.contains(ProcessGuard.memoryLimitMessage) {
      return outOfMemory
    }
    if let match = text.firstMatch(
      of: /CONTINUATION MISUSE: (.*) tried to resume its continuation more than once/)
    {
      return "the continuation of a task that waited in \(match.1) was resumed a second time"
    }
    if let match = text.firstMatch(
      of: /(?:Fatal error|Precondition failed|Assertion failed): ([^\n]*)/)
    {
      return phrase(String(match.1))
    }
    if let match = text.firstMatch(of: /Swift runtime failure: ([^*\n]*?)(?: \*| at |\n)/) {
      return phrase(String(match.1))
    }
    if signal == SIGSEGV || signal == SIGBUS { return "the stack overflowed (endless recursion?)" }
    if let signal { return "the system ended it with signal \(signal)" }
    return "it ended without a word"
  }

  private static func phrase(_ text: String) -> String {
    let trimmed = text.trimmingCharacters(in: .whitespaces.union(.init(charactersIn: ".!")))
    return trimmed.isEmpty ? "a fatal error without a message" : trimmed
  }

  /// The first frame of the backtrace whose file, from the workbook's folder on, is one of `files`.
  private static func firstPosition(in text: String, of files: Regex<Substring>) -> SourcePosition?
  {
    let frame = Regex {
      // The files of a loaded submission have relative paths.
      /(?:at | in )(?:\/[^\n:]*\/)?/
      Capture { files }
      ":"
      Capture { /\d+/ }
    }
    guard let match = text.firstMatch(of: frame), let line = Int(match.2) else { return nil }
    return SourcePosition(file: String(match.1), line: line)
  }

  /// The first line of one of `paths` that an error names.
  private static func positionInErrorMessage(in text: String, among paths: [String])
    -> SourcePosition?
  {
    let errors = text.matches(
      of: /(\w+\/[^\n:\/]+\.swift):(\d+): (?:Fatal error|Precondition failed|Assertion failed)/)
    return errors.lazy.compactMap { error -> SourcePosition? in
      guard let path = paths.first(where: { fileIDs(of: $0).contains(String(error.1)) }),
        let line = Int(error.2)
      else { return nil }
      return SourcePosition(file: path, line: line)
    }.first
  }

  /// Returns the names that `#fileID` may give a file, such as `Chapter01/State.swift`.
  private static func fileIDs(of path: String) -> [String] {
    let parts = path.split(separator: "/")
    guard parts.count == 3 else { return [path] }
    let linked = "\(parts[0].dropLast())\(parts[1].prefix(2))/\(parts[2])"
    let loaded = "\(ChapterProgram.pluginModule)/\(parts[2])"
    return parts[0] == "Chapters" ? [linked, loaded] : [linked]
  }

  /// At most twelve lines, and none of the runtime's own.
  private static func printed(in text: String) -> [String] {
    let marks = [
      "*** ", "swift-runtime: ", "Thread ", "Fatal error", "watchdog: ", "Backtrace took", "💣",
      "SWIFT TASK",
      "_Concurrency/", "Swift/", "Crash: ", "Illegal instruction",
    ]
    var lines: [String] = []
    for line in text.split(separator: "\n", omittingEmptySubsequences: true) {
      if line.firstMatch(of: /(?:Fatal error|\.swift:\d+: (?:Precondition|Assertion) failed):/)
        != nil
        || marks.contains(where: { line.hasPrefix($0) })
      {
        break
      }
      lines.append(String(line.prefix(200)))
    }
    return lines.suffix(12)
  }
}
