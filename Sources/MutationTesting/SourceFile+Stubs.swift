internal import Grading
internal import SwiftSource

extension SourceFile {
  /// Returns the text with a `todo` in place of each function body that `original` doesn't have.
  ///
  /// Returns nil if such a body makes a forbidden call, which fails a step without being run.
  func stubbingChanges(from original: SourceFile) -> String? {
    let known = Set(original.functions.map(original.wholeLines(of:)))
    let declared = Set(functions.map(\.name))
    var result: [String] = []
    // The first line that hasn't been copied yet, counting from 0. Nested functions start above it.
    var next = 0
    for function in functions where function.line > next {
      guard !known.contains(wholeLines(of: function)), let open = function.tokens.first,
        let close = function.tokens.last
      else { continue }
      if !ForbiddenCalls.calls(in: function.tokens, declared: declared).isEmpty { return nil }
      result += lines[next..<open.line - 1]
      result.append(
        lines[open.line - 1].prefix(open.column) + "{ todo(\"stub\") }"
          + lines[close.line - 1].dropFirst(close.column + 1))
      next = close.line
    }
    return (result + lines[next...]).joined(separator: "\n")
  }

  private func wholeLines(of function: Function) -> String {
    lines[function.line - 1..<function.close].joined(separator: "\n")
  }
}
