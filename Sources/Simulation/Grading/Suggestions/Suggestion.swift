/// A command that a message suggests, and what it's for.
package struct Suggestion: Hashable, Codable, Sendable {
  package let command: WorkbookCommand
  package let purpose: String
  /// Whose code to run, if it isn't the code that the message is about.
  let code: CodeSelection?

  package init(_ command: WorkbookCommand, _ purpose: String, running code: CodeSelection? = nil) {
    self.command = command
    self.purpose = purpose
    self.code = code
  }
}
