public import Platform

/// A solution's text, in which the bodies that a learner writes stand between markers:
///
///     // BEGIN 1.1 In turn
///     …
///     // END 1.1
///
/// A body that runs even while its step is unwritten can name a stand-in for the `todo`, as in
/// `// END 10.11, skeleton: false`.
///
/// The solution is the one source, so a skeleton cannot promise what the solution does not keep.
public struct MarkedSource: Sendable {
  /// The lines of one marked body.
  public struct Region: Hashable, Sendable {
    /// The step's number and title, as they stand in `todo`.
    public let heading: String
    /// The positions of the marker lines, and of what is between them, counted from 0.
    public let begin: Int
    public let end: Int
    /// The spaces before the marker.
    public let indent: String
    /// The code that the skeleton has instead of a `todo`, if any.
    let placeholder: String?
    /// The function that this is the body of, with its labels.
    public internal(set) var function: String?

    /// The step's number, such as "1.1".
    public var step: String { String(heading.prefix { $0 != " " }) }
    public var body: Range<Int> { begin + 1..<end }
    /// The line that stands in a skeleton instead.
    public var todo: String {
      indent + (placeholder.map { "\($0)  // TODO: \(heading)" } ?? "todo(\"\(heading)\")")
    }
  }

  public let lines: [String]
  public let regions: [Region]

  /// The text with one `todo` in place of each marked body.
  public var skeleton: String { replacing { [$0.todo] } }

  /// The text without the marker lines.
  public var stripped: String { replacing { Array(lines[$0.body]) } }

  /// - Throws: `WorkbookError` where markers do not match, or stand inside one another.
  public init(_ text: String) throws(WorkbookError) {
    let source = SourceFile(text)
    lines = source.lines
    regions = try Self.findRegions(in: lines).map { region in
      var region = region
      region.function = source.function(around: region.begin)
      return region
    }
  }

  private static func findRegions(in lines: [String]) throws(WorkbookError) -> [Region] {
    var regions: [Region] = []
    var open: (heading: String, line: Int, indent: String)?
    for (index, line) in lines.enumerated() {
      let indent = String(line.prefix { $0 == " " })
      let text = line.dropFirst(indent.count)
      if let heading = text.after("// BEGIN ") {
        if let open {
          throw WorkbookError(
            "line \(index + 1): BEGIN \(heading) stands inside \(open.heading), of line "
              + "\(open.line)")
        }
        open = (heading, index + 1, indent)
      } else if let end = text.after("// END ") {
        let parts = end.split(separator: ", skeleton: ").map(String.init)
        let number = parts.first ?? ""
        guard let begin = open else {
          throw WorkbookError("line \(index + 1): END \(number) has no BEGIN")
        }
        let region = Region(
          heading: begin.heading, begin: begin.line - 1, end: index, indent: begin.indent,
          placeholder: parts.dropFirst().first)
        guard region.step == number else {
          throw WorkbookError(
            "line \(index + 1): END \(number) does not match BEGIN \(region.step) of line "
              + "\(begin.line)")
        }
        regions.append(region)
        open = nil
      }
    }
    if let open { throw WorkbookError("line \(open.line): BEGIN \(open.heading) has no END") }
    return regions
  }

  /// The text with each marked body, markers included, replaced by other lines.
  public func replacing(_ replacement: (Region) -> [String]) -> String {
    var result: [String] = []
    var next = 0
    for region in regions {
      result += lines[next..<region.begin]
      result += replacement(region)
      next = region.end + 1
    }
    return (result + lines[next...]).joined(separator: "\n")
  }
}

extension Substring {
  /// What follows `prefix`, without the spaces at its end; nil where the text begins otherwise.
  fileprivate func after(_ prefix: String) -> String? {
    guard hasPrefix(prefix) else { return nil }
    var rest = dropFirst(prefix.count)
    while rest.last?.isWhitespace == true { rest.removeLast() }
    return String(rest)
  }
}
