package import Grading

/// A compile error as it's shown to the learner. It always includes the compiler's own words.
package struct CompileError: Hashable, Sendable {
  package let position: SourcePosition
  package let message: String
  /// The line that the error points at, or nil for a message about the chapter as a whole.
  package var excerpt: SourceExcerpt?
  /// What the error means and how to fix it, if the message doesn't make that clear.
  package var explanation: String?
  /// The compiler's error. `message` either repeats it, or is the workbook's own diagnosis.
  package var diagnostic: Diagnostic?
  /// The file that has the cause, if the error is reported in another one.
  package var fileToFix: String?
  /// What to do next, if it isn't to edit a file until it compiles.
  package var remedy: String?

  package init(
    position: SourcePosition, message: String, excerpt: SourceExcerpt? = nil,
    explanation: String? = nil, diagnostic: Diagnostic? = nil
  ) {
    self.position = position
    self.message = message
    self.excerpt = excerpt
    self.explanation = explanation
    self.diagnostic = diagnostic
  }

  /// Returns a sentence with the compiler's error, or nil if `message` already is that error.
  func quotation(style: TextStyle) -> String? {
    guard let diagnostic, message != diagnostic.labeledMessage else { return nil }
    return diagnostic.quotation(style: style)
  }
}
