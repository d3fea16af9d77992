internal import SwiftSource

extension String {
  /// Returns the one-based number of the line that declares `name`.
  package func line(declaring name: String) -> Int? {
    let tokens = SourceFile(self).tokens
    return zip(tokens, tokens.dropFirst()).first {
      ["struct", "actor", "class", "enum", "func", "var", "let"].contains($0.text)
        && $1.text == name
    }?.1.line
  }
}
