internal import Foundation
internal import Platform

/// Finds the command that a command line means, and runs it.
package struct CommandLineReader {
  let commands: [Subcommand]
  let screen: Screen

  package init(commands: [Subcommand], screen: Screen) {
    self.commands = commands
    self.screen = screen
  }

  /// What a program does that consists of `commands`.
  package static func main(_ commands: [Subcommand]) async -> Never {
    let environment = ProcessInfo.processInfo.environment
    let screen = Screen.standard(environment: environment)
    Interrupts.endProcess {
      screen.endProgress()
      screen.endPanel()
    }
    let current = URL(fileURLWithPath: FileManager.default.currentDirectoryPath)
    let executable = Bundle.main.executableURL?.withoutLinks
    let line = CommandLineReader(commands: commands, screen: screen)
    let code = await line.run(Array(CommandLine.arguments.dropFirst())) {
      Surroundings(
        root: try Surroundings.root(from: current, executable: executable), screen: screen,
        environment: environment, executable: executable)
    }
    exit(code)
  }

  /// Runs the command that `words` name; without any, the board.
  ///
  /// - Returns: the exit code.
  package func run(
    _ words: [String], in surroundings: @Sendable () throws -> Surroundings
  ) async -> Int32 {
    // The command whose help says more, once it is known.
    var topic = ""
    do {
      if try showHelp(for: words) { return 0 }
      let command = try command(named: words.first.map { $0.hasPrefix("-") ? "" : $0 } ?? "")
      topic = command.name
      let arguments = try Arguments(
        Array(words.dropFirst(command.name.isEmpty ? 0 : 1)), for: command)
      let surroundings = try surroundings()
      do {
        let learner = arguments.values[Subcommand.Line.learner.name]
        return try await command.run(arguments, learner.map(surroundings.visiting) ?? surroundings)
      } catch is NeedsTools {
        try ThisProcess.become(try await Grader(surroundings).tools(), words)
      }
    } catch let error as UsageError {
      let help = Subcommand.line("help \(topic)").trimmed
      screen.complain("\(error.message)\n  \(help)")
      return 2
    } catch is CancellationError {
      // Ctrl-C was pressed, and what had to be finished first is finished.
      return 130
    } catch {
      screen.complain("\(error)")
      return 1
    }
  }

  /// Shows a help text if one is asked for, in any of the ways in which people ask.
  private func showHelp(for words: [String]) throws -> Bool {
    let asks = words.contains("--help") || words.contains("-h")
    guard asks || words.first == "help" else { return false }
    let topic = words.drop { $0 == "help" }.first { !$0.hasPrefix("-") }
    let command = try topic.map(command(named:))
    screen.say(command?.help(style: screen.style) ?? Subcommand.overview(style: screen.style))
    return true
  }

  private func command(named name: String) throws -> Subcommand {
    if let command = commands.first(where: { $0.name == name }) { return command }
    let known = commands.map(\.name).filter { !$0.isEmpty } + ["help"]
    throw UsageError("There is no command '\(name)'.\(name.hint(among: known))")
  }
}
