public import Platform

/// A solution file in which markers surround the function bodies that learners implement.
///
///     // BEGIN 1.1 Sequential awaits
///     …
///     // END 1.1
///
/// Some functions are called before the learner reaches their step. Their `END` marker specifies a
/// placeholder to use instead of `todo`, as in `// END 10.11, skeleton: false`.
///
/// Skeletons are generated from solutions, so the two can't drift apart.
public struct MarkedSource: Sendable {
  /// One marked function body.
  public struct Region: Hashable, Sendable {
    /// The step's number and title, as they appear in the `todo`.
    public let heading: String
    /// The zero-based line numbers of the `BEGIN` and `END` markers.
    public let begin: Int
    public let end: Int
    public let indent: String
    /// The code that the skeleton has instead of a `todo`, if any.
    let placeholder: String?
    /// The name of the enclosing function, with its argument labels.
    public let function: String?

    /// The step's number, such as "1.1".
    public var step: String { String(heading.prefix { $0 != " " }) }
    public var body: Range<Int> { begin + 1..<end }
    /// The line that replaces the body in the skeleton.
    public var todo: String {
      indent + (placeholder.map { "\($0)  // TODO: \(heading)" } ?? "todo(\"\(heading)\")")
    }

    /// Returns whether `line` contains this step's `todo` or placeholder.
    ///
    /// Only the step's number has to match, because titles change between editions.
    public func containsTodo(_ line: String) -> Bool {
      line.contains("todo(\"\(step) ") || isTodo(line)
    }

    /// Returns whether `line` is just this step's `todo` or placeholder, with any title.
    public func isTodo(_ line: String) -> Bool {
      if let placeholder { return line.trimmed.hasPrefix("\(placeholder)  // TODO: \(step) ") }
      return line.trimmed.hasPrefix("todo(\"\(step) ") && line.trimmed.hasSuffix("\")")
    }
  }

  package let source: SourceFile
  public let regions: [Region]

  public var lines: [String] { source.lines }

  /// The text with one `todo` in place of each marked body.
  public var skeleton: String { replacingBodies { [$0.todo] } }

  public var withoutMarkers: String { replacingBodies { Array(lines[$0.body]) } }

  /// - Throws: `WorkbookError` if the markers are mismatched or nested.
  public init(_ text: String) throws(WorkbookError) {
    source = SourceFile(text)
    regions = try Self.findRegions(in: source)
  }

  private static func findRegions(in source: SourceFile) throws(WorkbookError) -> [Region] {
    var regions: [Region] = []
    var open: (heading: String, line: Int, indent: String)?
    for (index, line) in source.lines.enumerated() {
      let indent = String(line.prefix(while: \.isWhitespace))
      let text = line.dropFirst(indent.count)
      if let heading = text.after("// BEGIN ") {
        if let open {
          throw WorkbookError(
            "line \(index + 1): BEGIN \(heading) is nested inside \(open.heading), which starts on "
              + "line \(open.line)")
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
          placeholder: parts.dropFirst().first,
          function: source.function(containingLine: begin.line - 1))
        guard region.step == number else {
          throw WorkbookError(
            "line \(index + 1): END \(number) doesn't match BEGIN \(region.step) on line "
              + "\(begin.line)")
        }
        regions.append(region)
        open = nil
      }
    }
    if let open { throw WorkbookError("line \(open.line): BEGIN \(open.heading) has no END") }
    return regions
  }

  /// Returns a learner's versions of a marked function: normally one, but `#if` can add more.
  ///
  /// A public function is recognized even if its parameter types are spelled differently, unless
  /// that would be ambiguous.
  package func implementations(of region: Region, in files: [String: SourceFile])
    -> [(path: String, declaration: Declaration)]
  {
    guard let original = source.declaration(containingLine: region.begin) else { return [] }
    let namesakes = files.sorted { $0.key < $1.key }.flatMap { path, file in
      file.declarations.filter { $0.name == original.name && $0.owner == original.owner }
        .map { (path: path, declaration: $0) }
    }
    let matches = namesakes.map(\.declaration).matching(original).map(\.tokens)
    guard matches.isEmpty else {
      return namesakes.filter { matches.contains($0.declaration.tokens) }
    }
    let isMisplaced = files.values.contains {
      $0.line(of: original.function?.signature ?? "") != nil
    }
    guard !isMisplaced else { return [] }
    // The inherited files have overloads that belong to other chapters.
    let similar = namesakes.filter { path, candidate in
      path.hasSuffix("/State.swift") && candidate.title == original.title && candidate.has("public")
        && source.declarations.matching(candidate).isEmpty
    }
    return similar.count == 1 ? similar : []
  }

  /// Returns the text with each marked body and its markers replaced.
  public func replacingBodies(_ replacement: (Region) -> [String]) -> String {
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
  /// Returns what follows `prefix`, without trailing whitespace, or nil if there's no such prefix.
  fileprivate func after(_ prefix: String) -> String? {
    hasPrefix(prefix) ? String(dropFirst(prefix.count).trimmingTrailingWhitespace) : nil
  }
}
