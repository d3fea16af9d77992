/// The stack frames that the Swift runtime printed for a crash.
///
/// The clone itself may be inside a folder named Sources or Solutions, so each pattern matches as
/// late in a frame's path as it can.
struct Backtrace {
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

  /// The positions of the frames that are in a chapter or a solution, innermost first.
  var chapterPositions: [SourcePosition] {
    // The files of a loaded submission have relative paths.
    let pattern = /.*[ \/]((?:Chapters|Solutions)\/\d\d-\w+\/.*\.swift):(\d+)/
    return positions(in: frames, matching: pattern)
  }

  /// The innermost call in a chapter or a solution, if it stopped at an instruction with no line.
  var callWithoutLine: (file: String, name: String)? {
    let pattern =
      /(\w+)(?:<.*>)?(\([\w:]*\)) .*[ \/]((?:Chapters|Solutions)\/\d\d-\w+\/.*\.swift)$/
    let innermost: Substring? = frames.first { $0.contains(/(?:Chapters|Solutions)\/\d\d-/) }
    guard let innermost, innermost.hasSuffix(".swift"), innermost.count <= Self.maxPositionLength,
      let match = innermost.firstMatch(of: pattern)
    else { return nil }
    return (String(match.3), "\(match.1)\(match.2)")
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

  /// Whether a library's debug information was found. Even then, some instructions have no line.
  var hasLibraryDebugInfo: Bool {
    frames.contains { $0.contains(" in \(ChapterProgram.pluginFile) at ") }
  }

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
