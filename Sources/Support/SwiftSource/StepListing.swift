internal import Platform

/// What a `Steps.md` says about one function in one step. CONTRIBUTING.md describes the format.
struct StepListing: Sendable {
  private typealias Line = (number: Int, text: String)

  /// The step's number and title.
  let heading: String
  let function: String
  /// The code that the skeleton has instead of a `todo`, if any.
  private(set) var placeholder: [String]?
  /// The body as of this step, or nil if it's the one in `State.swift`.
  private(set) var body: [String]?
  /// An earlier chapter's version of the function, and the step that it's from.
  private(set) var starter: (step: String, lines: [String])?
  /// The code that does this step's part when it's put at the top of an earlier version.
  private(set) var addition: [String]?
  private let line: Int
  private var todoWords: [Substring] = []

  var step: String { String(heading.prefix { $0 != " " }) }

  var isOptional: Bool { todoWords.first == "Optional:" }

  /// Parses a `Steps.md`, ignoring everything before its first step.
  static func all(in text: String) throws(WorkbookError) -> [StepListing] {
    var lines: ArraySlice<Line> = zip(1..., SourceFile.lines(of: Array(text.utf8)[...]))
      .map { ($0, String($1[...].trimmingTrailingWhitespace)) }.drop { !$0.1.hasPrefix("##") }
    var listings: [StepListing] = []
    while let (number, text) = lines.popFirst() {
      let words = text.split(separator: " ", maxSplits: 2).map(String.init)
      guard words.count == 3, words[0] == "##", numbers(in: words[1]).count == 2 else {
        throw WorkbookError("line \(number): expected a step, such as \"## 1.1 Title\"")
      }
      if let previous = listings.last?.step, !isOrdered(previous, before: words[1]) {
        throw WorkbookError("line \(number): step \(words[1]) can't follow step \(previous)")
      }
      lines = lines.drop(while: \.text.isEmpty)
      repeat {
        let title = lines.popFirst() ?? (number, "")
        listings.append(try StepListing(title, heading: "\(words[1]) \(words[2])", from: &lines))
      } while lines.first?.text.hasPrefix("###") == true
    }
    guard !listings.isEmpty else { throw WorkbookError("line 1: the file lists no steps") }
    return listings
  }

  /// Compares two step numbers, so that 4.9 comes before 4.11.
  static func isOrdered(_ step: String, before other: String) -> Bool {
    numbers(in: step).lexicographicallyPrecedes(numbers(in: other))
  }

  private static func numbers(in step: String) -> [Int] {
    step.split(separator: ".").compactMap { Int($0) }
  }

  /// Consumes the lines up to the next heading.
  private init(_ title: Line, heading: String, from lines: inout ArraySlice<Line>)
    throws(WorkbookError)
  {
    guard title.text.hasPrefix("### `"), title.text.hasSuffix("`") else {
      throw WorkbookError("line \(title.number): expected a function, such as \"### `name`\"")
    }
    self.heading = heading
    function = String(title.text.dropFirst("### `".count).dropLast())
    line = title.number
    var isInTodo = true
    while lines.first?.text.hasPrefix("##") == false, let (number, text) = lines.popFirst() {
      switch text {
      case "": isInTodo = todoWords.isEmpty
      case "The skeleton starts with an empty body.": placeholder = []
      case "The skeleton starts with:": placeholder = try Self.code(after: number, from: &lines)
      case "As of this step:": body = try Self.code(after: number, from: &lines)
      case "Catching up adds:": addition = try Self.code(after: number, from: &lines)
      case _ where text.hasPrefix("Start from step ") && text.hasSuffix(":"):
        let step = String(text.dropFirst("Start from step ".count).dropLast())
        starter = (step, try Self.code(after: number, from: &lines))
      case _ where isInTodo && !text.hasPrefix("```"): todoWords += text.split(separator: " ")
      default:
        throw WorkbookError(
          "line \(number): expected a heading, \"As of this step:\", \"Start from step 1.1:\", "
            + "\"Catching up adds:\", or \"The skeleton starts with:\"")
      }
    }
    guard !todoWords.isEmpty else { throw error("has no text for its TODO comment") }
  }

  private static func code(after number: Int, from lines: inout ArraySlice<Line>)
    throws(WorkbookError) -> [String]
  {
    lines = lines.drop(while: \.text.isEmpty)
    guard lines.popFirst()?.text == "```swift",
      let end = lines.firstIndex(where: { $0.text.hasPrefix("```") }), lines[end].text == "```"
    else { throw WorkbookError("line \(number): expected a complete Swift code block below") }
    defer { lines = lines[(end + 1)...] }
    return lines[..<end].map(\.text)
  }

  /// Returns the TODO comment, wrapped at the formatter's line length.
  func comment(indent: String) -> [String] {
    var lines = ["\(indent)// TODO: \(step)"]
    for word in todoWords {
      if lines[lines.count - 1].count + 1 + word.count > 100 { lines.append("\(indent)//") }
      lines[lines.count - 1] += " \(word)"
    }
    return lines
  }

  /// Returns the starter as a comment. As live code, it would look like an attempt at the step.
  func starterComment(indent: String) -> [String] {
    guard let starter else { return [] }
    let lines = ["", "To start from the solution to step \(starter.step), uncomment it:", ""]
    return (lines + starter.lines).map { indent + ($0.isEmpty ? "//" : "// \($0)") }
  }

  func error(_ problem: String) -> WorkbookError {
    WorkbookError("line \(line): `\(function.escapingControlCharacters)` \(problem)")
  }
}
