internal import Grading
internal import SwiftSource

extension SourceFile {
  /// Returns the text with a `todo` in place of each function body that differs from `original`.
  ///
  /// Returns nil if a changed body has a forbidden call, which fails a step even if it never runs.
  func stubbingChanges(from original: SourceFile) -> String? {
    let originalFunctions = Set(original.functions.map(original.wholeLines(of:)))
    let declared = Set(functions.map(\.name))
    var result: [String] = []
    // The index of the next line to copy. Skip functions nested in a body that's been stubbed.
    var nextLine = 0
    for function in functions where function.line > nextLine {
      guard !originalFunctions.contains(wholeLines(of: function)), let open = function.tokens.first,
        let close = function.tokens.last
      else { continue }
      if !ForbiddenAPI.calls(in: function.tokens, declared: declared).isEmpty { return nil }
      result += lines[nextLine..<open.line - 1]
      result.append(
        lines[open.line - 1].prefix(open.column) + "{ todo(\"stub\") }"
          + lines[close.line - 1].dropFirst(close.column + 1))
      nextLine = close.line
    }
    return (result + lines[nextLine...]).joined(separator: "\n")
  }

  private func wholeLines(of function: Function) -> String {
    lines[function.line - 1..<function.closeBraceLine].joined(separator: "\n")
  }
}
