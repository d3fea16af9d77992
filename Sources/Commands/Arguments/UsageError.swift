/// A command line that cannot be understood. Exit code 2.
package struct UsageError: Error, Hashable {
  let message: String
  /// The command whose help says more.
  let command: String?

  package init(_ message: String, command: String? = nil) {
    self.message = message
    self.command = command
  }

  /// The message, and where to read on.
  var text: String {
    let topic = command.flatMap { $0.isEmpty ? nil : " \($0)" } ?? ""
    return "\(message)\n  \(Subcommand.line("help"))\(topic)"
  }
}
