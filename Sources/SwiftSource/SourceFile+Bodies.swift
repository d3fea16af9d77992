internal import Platform

/// The bodies of functions can be read and replaced, also when the file does not compile.
extension SourceFile {
  /// The labelled name of the function around a line (from 0), or nil outside of all; with the
  /// types, where labels alone do not tell which function it is.
  public func function(around line: Int) -> String? {
    guard let function = functions.last(where: { ($0.open...$0.close).contains(line + 1) })
    else { return nil }
    return isAmbiguous(function.labels) ? function.signature : function.labels
  }

  /// The function called `name`: by its base name, or with labels, or types too, that one alone.
  ///
  /// A name with labels also finds the only function of that base name, so that it is found even if
  /// the learner has renamed a parameter.
  private func find(_ name: String) -> Function? {
    if let exact = functions.first(where: { $0.matches(name) }) { return exact }
    let base = name.prefix { $0 != "(" }
    let candidates = functions.filter { $0.name == base }
    return candidates.count == 1 ? candidates[0] : nil
  }

  /// Whether the file has several functions of this name, and it does not say which.
  public func isAmbiguous(_ name: String) -> Bool {
    functions.count { $0.matches(name) } > 1
  }

  /// What stands between the braces of `name`, or nil where there is no such function.
  public func body(of name: String) -> [String]? {
    guard let function = find(name) else { return nil }
    let (first, last) = (lines[function.open - 1], lines[function.close - 1])
    let (start, end) = columns(of: function)
    guard function.open < function.close else {
      let inside = first.prefix(end).dropFirst(start).trimmed
      return inside.isEmpty ? [] : [inside]
    }
    var body: [String] = []
    let indent = lines[function.line - 1].prefix { $0.isWhitespace } + "  "
    let (after, before) = (first.dropFirst(start), last.prefix(end))
    if !after.trimmed.isEmpty { body.append(indent + after.trimmed) }
    body += lines[function.open..<function.close - 1]
    if !before.trimmed.isEmpty { body.append(before.prefix { $0.isWhitespace } + before.trimmed) }
    return body
  }

  /// Puts `body` between the braces of `name`. False where there is no such function.
  @discardableResult
  public mutating func replaceBody(of name: String, with body: [String]) -> Bool {
    guard let function = find(name) else { return false }
    let (start, end) = columns(of: function)
    let head = String(lines[function.open - 1].prefix(start))
    var tail = lines[function.close - 1]
    // A closing brace that is not indented on a line of its own goes below the function's head.
    if end == 0 || !tail.prefix(end).trimmed.isEmpty {
      tail = String(lines[function.line - 1].prefix { $0 == " " } + tail.dropFirst(end))
    }
    var lines = lines
    lines.replaceSubrange(function.open - 1...function.close - 1, with: [head] + body + [tail])
    self = SourceFile(lines.joined(separator: "\n"))
    return true
  }

  /// Where a body begins in the line of its `{`, and where it ends in that of its `}`.
  private func columns(of function: Function) -> (start: Int, end: Int) {
    ((function.tokens.first?.column ?? 0) + 1, function.tokens.last?.column ?? 0)
  }
}
