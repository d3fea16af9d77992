package import Grading
internal import Platform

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
  /// The compiler's other errors on the same line, each with its label.
  package var otherMessages: [String] = []
  /// The file that has the cause, if the error is reported in another one.
  package var fileToFix: String?
  /// What to do next, if it isn't to edit a file until it compiles.
  package var remedy: String?
  /// The steps that write or revisit the function that holds the error.
  package var steps: [Step] = []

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

  /// Whether `message` is the compiler's, and not the workbook's own diagnosis.
  var isCompilersOwn: Bool { message == diagnostic?.labeledMessage }

  /// Returns this error, along with those of the compiler's on its line that it doesn't quote.
  package func addingOthers(from errors: [Diagnostic]) -> CompileError {
    var error: CompileError = self
    error.otherMessages = errors.filter { $0.position == position }.map(\.labeledMessage).unique
      .filter { $0 != diagnostic?.labeledMessage }
    return error
  }

  /// Returns a sentence with the compiler's error, or nil if `message` already is that error.
  func quotation(style: TextStyle) -> String? {
    isCompilersOwn ? nil : diagnostic?.quotation(style: style)
  }
}
