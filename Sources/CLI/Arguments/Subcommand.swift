/// A word of the command line: what it does, how it is written, and how its help reads.
package struct Subcommand: Sendable {
  /// A line of help: a word and what it means. The head of an option is its name, and behind it
  /// what stands for its value, if it takes one: "--seed S".
  package struct HelpEntry: Sendable {
    package let term: String
    package let description: String

    package init(_ head: String, _ text: String) {
      self.term = head
      self.description = text
    }

    /// Of an option: "--seed".
    var name: String { String(term.prefix { $0 != " " }) }
    var takesValue: Bool { term.contains(" ") }
  }

  package let name: String
  /// One line, as it stands in the list of commands.
  let summary: String
  /// What follows the name, one entry for each way to write it.
  let usage: [String]
  var arguments: [HelpEntry] = []
  var options: [HelpEntry] = []
  /// A command line without `swift run workbook`, and what it does.
  let examples: [HelpEntry]
  let exitCodes: [HelpEntry]
  /// More that is worth knowing, in sentences.
  var notes: [String] = []
  /// How many words it takes at most.
  var maxPositionals = 1
  /// Does it, and gives the exit code.
  var run: Action = { _, _ in throw ToolsRequired() }

  package typealias Action = @Sendable (Arguments, CommandContext) async throws -> Int32

  /// The same command, done by `run`.
  package func implemented(by run: @escaping Action) -> Subcommand {
    var command = self
    command.run = run
    return command
  }

  /// "swift run workbook", and what is to be typed after it.
  package static func invocation(_ rest: String) -> String {
    rest.isEmpty ? "swift run workbook" : "swift run workbook \(rest)"
  }
}

extension Subcommand {
  /// Every command, in the order in which the help lists them, under the words that stand there.
  static let groups: [(title: String, commands: [Subcommand])] = [
    ("For learners", [status, check, watch, hint, rules, diff, reset, carry]),
    (
      "To see your own code run", [explore, simulate, search, cluster, finale, soak, records]
    ),
    ("For mentors", [doctor, board, compose]),
    ("For maintainers", [certify, bench]),
  ]

  package static let all = groups.flatMap(\.commands)
}

/// The command, or what its options ask for, is a part of the program `tools`. That one is built
/// when it is first needed, so that the first build has less to do.
struct ToolsRequired: Error {}
