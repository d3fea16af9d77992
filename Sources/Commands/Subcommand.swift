/// A word of the command line: what it does, how it is written, and how its help reads.
package struct Subcommand: Sendable {
  /// Something that begins with two dashes.
  struct Option: Sendable {
    let name: String
    /// What stands for the value in a help text; nil for a flag.
    let placeholder: String?
    let text: String

    init(_ name: String, _ placeholder: String? = nil, _ text: String) {
      self.name = name
      self.placeholder = placeholder
      self.text = text
    }

    var head: String { name + (placeholder.map { " \($0)" } ?? "") }
  }

  /// A line of help: a word and what it means.
  package struct Line: Sendable {
    package let head: String
    package let text: String

    package init(_ head: String, _ text: String) {
      self.head = head
      self.text = text
    }
  }

  package let name: String
  /// One line, as it stands in the list of commands.
  let summary: String
  /// What follows the name, one entry for each way to write it.
  let usage: [String]
  var arguments: [Line] = []
  var options: [Option] = []
  /// A command line without `swift run workbook`, and what it does.
  let examples: [Line]
  let exits: [Line]
  /// More that is worth knowing, in sentences.
  var notes: [String] = []
  /// How many words it takes at most.
  var most = 1
  /// Does it, and gives the exit code.
  var run: Run = { _, _ in throw NeedsTools() }

  package typealias Run = @Sendable (Arguments, Surroundings) async throws -> Int32

  /// The same command, done by `run`.
  package func done(by run: @escaping Run) -> Subcommand {
    var command = self
    command.run = run
    return command
  }

  /// "swift run workbook", and what is to be typed after it.
  package static func line(_ rest: String) -> String {
    rest.isEmpty ? "swift run workbook" : "swift run workbook \(rest)"
  }
}

extension Subcommand {
  /// Every command, in the order in which the help lists them, under the words that stand there.
  static let groups: [(title: String, commands: [Subcommand])] = [
    ("For learners", [ownBoard, check, watch, hint, rules, diff, reset, carry]),
    (
      "To see your own code run", [explore, simulate, search, cluster, finale, soak, records]
    ),
    ("For mentors", [doctor, board, compose]),
    ("For maintainers", [certify, bench]),
  ]

  package static let all = groups.flatMap(\.commands)
}

extension [Subcommand.Line] {
  static let graded: [Subcommand.Line] = [
    .init("0", "every step passed"), .init("1", "not yet, or something stood in the way"),
    .init("2", "the command line could not be understood"), .init("130", "stopped with Ctrl-C"),
  ]
  static let plain: [Subcommand.Line] = [
    .init("0", "done"), .init("1", "something stood in the way"),
    .init("2", "the command line could not be understood"),
  ]
}

/// The command, or what its options ask for, is a part of the program `tools`. That one is built
/// when it is first needed, so that the first build has less to do.
struct NeedsTools: Error {}
