/// The stack frames that the Swift runtime printed for a crash.
///
/// The clone itself may be inside a folder named Sources or Solutions, so each pattern matches as
/// late in a frame's path as it can.
struct Backtrace {
  /// A frame in a chapter or a solution.
  struct Frame: Sendable {
    let file: String
    /// Nil if the frame was stopped at an instruction that has no line.
    let line: Int?
    /// The function's name and labels, or the property's name, if the line doesn't show which.
    let member: String?

    var position: SourcePosition? { line.map { SourcePosition(file: file, line: $0) } }
  }

  /// One line per frame, innermost first.
  private let frames: [Substring]
  /// The frames above the "..." that replaces the middle of a deep stack.
  private let topFrames: [Substring]

  /// The runtime prints far fewer frames, so any more are a learner's output that resembles them.
  private static let maxFrames: Int = 100
  /// The length of the end of a frame that's searched for its position.
  private static let maxPositionLength: Int = 1_000

  init(_ output: String) {
    let frame = /\s*\d+\s.*?(?:0x|\.swift:)/
    let omission = /\s*\.\.\./
    let lines = output.split(separator: "\n").drop { !$0.starts(with: frame) }
    frames = Array(lines.filter { $0.starts(with: frame) }.suffix(Self.maxFrames))
    topFrames = Array(
      lines.prefix { !$0.starts(with: omission) }.filter { $0.starts(with: frame) }.suffix(
        Self.maxFrames))
  }

  /// The frames that are in a chapter or a solution, innermost first.
  var chapterFrames: [Frame] {
    // The files of a loaded submission have relative paths.
    let place = /.*[ \/]((?:Chapters|Solutions)\/\d\d-\w+\/.*\.swift)(?::(\d+)|$)/
    let member = /(\w+)(?:<.*>)?(?:(\([\w:]*\))|\.(?:getter|setter|modify|didset|willset))\s/
    return frames.compactMap { frame in
      let end = Substring(frame.unicodeScalars.suffix(Self.maxPositionLength))
      guard let match = end.prefixMatch(of: place) else { return nil }
      let file = String(match.1)
      // Line 0 is compiler-generated code.
      if let line = match.2.flatMap({ Int($0) }), line > 0 {
        return Frame(file: file, line: line, member: nil)
      }
      let name: String? = end.firstMatch(of: member).map { "\($0.1)\($0.2 ?? "")" }
      return Frame(file: file, line: nil, member: name)
    }
  }

  func position(inTests paths: [String]) -> SourcePosition? {
    // Line 0 is compiler-generated code.
    positions(in: frames, matching: /.*[ \/](Tests\/.*\.swift):(\d+)/)
      .first { $0.line > 0 && paths.contains($0.file) }
  }

  /// The innermost position in the workbook. A trap in `Raft` or `Contracts` is its caller's fault.
  var graderPosition: SourcePosition? {
    positions(in: topFrames, matching: /.*[ \/](Sources\/.*\.swift):(\d+)/)
      .first { !$0.file.hasPrefix("Sources/Raft/") && !$0.file.hasPrefix("Sources/Contracts/") }
  }

  /// Whether a frame belongs to the code being graded, judging by its library or its symbol.
  var includesChapter: Bool {
    frames.contains { frame in
      frame.contains(" in \(ChapterProgram.pluginFile)")
        || frame.contains(/\sState[. ]/) && !frame.contains(".swift:")
    }
  }

  /// The number of calls on the stack, including any that were left out, or nil without a trace.
  var depth: Int? {
    frames.compactMap { Int($0.drop(while: \.isWhitespace).prefix(while: \.isNumber)) }.max()
  }

  /// Whether any frame has a line, which shows that this system can find line numbers at all.
  var hasLineNumbers: Bool { frames.contains { $0.contains(/\.swift:\d/) } }

  private func positions(
    in frames: [Substring], matching pattern: Regex<(Substring, Substring, Substring)>
  ) -> [SourcePosition] {
    frames.compactMap { frame in
      let end = Substring(frame.unicodeScalars.suffix(Self.maxPositionLength))
      guard let match = end.prefixMatch(of: pattern), let line = Int(match.2) else { return nil }
      return SourcePosition(file: String(match.1), line: line)
    }
  }
}
