package import Feedback

/// A subcommand's syntax, help, and implementation.
package struct Subcommand: Sendable {
  /// A term in a help page and its description.
  ///
  /// An option's term is its name, followed by a placeholder if it takes a value: `--seed <seed>`.
  package struct HelpEntry: Sendable {
    package let term: String
    package let description: String

    package init(_ term: String, _ description: String) {
      self.term = term
      self.description = description
    }

    var name: String { String(term.prefix { $0 != " " }) }
    var takesValue: Bool { term.contains(" ") }
  }

  package let name: String
  /// A one-line description for the overview and the list of subcommands.
  let summary: String
  /// The syntax that follows the name. Each element becomes one usage line in the help.
  let usage: [String]
  var arguments: [HelpEntry] = []
  var options: [HelpEntry] = []
  /// Sample command lines, without the leading `swift run workbook`.
  let examples: [HelpEntry]
  let exitCodes: [HelpEntry]
  /// The paragraphs that follow the summary in the help.
  var notes: [String] = []
  var maxPositionals = 1
  /// Runs the subcommand and returns its exit code.
  var run: Action = { _, _ in throw ExecutableRequired.clusters }

  package typealias Action = @Sendable (Arguments, CommandContext) async throws -> Int32

  package func implemented(by run: @escaping Action) -> Subcommand {
    var command = self
    command.run = run
    return command
  }
}

extension Subcommand {
  /// The subcommands, grouped and ordered as the help lists them.
  static let groups: [(title: String, commands: [Subcommand])] = [
    ("LEARNER", [status, check, watch, hint, rules, diff, reset, carry, update, book, doctor]),
    ("SIMULATION AND CLUSTER", [explore, simulate, search, cluster, finale, soak, records]),
    ("MENTOR", [board, compose]),
    ("MAINTAINER", [skeletons, certify, bench]),
  ]

  package static let all = groups.flatMap(\.commands)
}

/// An error that tells the dispatcher to forward the command line to another executable.
///
/// Building these only when they're needed keeps a learner's first build short.
enum ExecutableRequired: String, Error {
  case clusters, tools
}

extension [Subcommand] {
  /// Replaces the action of each command whose name is a key in `actions`.
  package func implementing(_ actions: [String: Subcommand.Action]) -> [Subcommand] {
    map { command in actions[command.name].map(command.implemented) ?? command }
  }
}
