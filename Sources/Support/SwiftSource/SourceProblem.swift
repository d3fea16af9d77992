/// A reason why the declarations in a file can't be located reliably.
package enum SourceProblem: Hashable, Sendable {
  case conflictMarker(line: Int)
  case nestedTooDeeply(line: Int)
  case unbalancedBraces

  /// The deepest nesting that's read. The limit keeps recursion from overflowing the stack.
  static let maxDepth: Int = 256

  /// Finds a file's problem without reading its declarations. Returns nil if there's none.
  package init?(in text: String) {
    guard let problem = Lexer(reading: Array(text.utf8)).problem else { return nil }
    self = problem
  }

  /// Returns a clause that can follow "because".
  package func reason(in file: String) -> String {
    switch self {
    case .conflictMarker(let line): "\(file) has a Git conflict marker on line \(line)"
    case .nestedTooDeeply(let line):
      "\(file) is nested more than \(Self.maxDepth) levels deep on line \(line)"
    case .unbalancedBraces: "the braces in \(file) are unbalanced"
    }
  }
}
