internal import Foundation
internal import Platform

/// Finds the command that a command line means, and runs it.
package struct CommandDispatcher {
  let commands: [Subcommand]
  let console: Console

  package init(commands: [Subcommand], console: Console) {
    self.commands = commands
    self.console = console
  }

  /// What a program does that consists of `commands`.
  package static func main(_ commands: [Subcommand]) async -> Never {
    let environment = ProcessInfo.processInfo.environment
    let screen = Console.standard(environment: environment)
    Interrupts.exitOnSignal {
      screen.endProgress()
      screen.endPanel()
    }
    let current = URL(fileURLWithPath: FileManager.default.currentDirectoryPath)
    let executable = Bundle.main.executableURL?.realPath
    let line = CommandDispatcher(commands: commands, console: screen)
    let code = await line.run(Array(CommandLine.arguments.dropFirst())) {
      CommandContext(
        root: try CommandContext.findRoot(from: current, executable: executable), console: screen,
        environment: environment, executable: executable)
    }
    exit(code)
  }

  /// Runs the command that `words` name; without any, the board.
  ///
  /// - Returns: the exit code.
  package func run(
    _ words: [String], in surroundings: @Sendable () throws -> CommandContext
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
        let learner = arguments.values[Subcommand.HelpEntry.learnerFolder.name]
        return try await command.run(
          arguments, learner.map(surroundings.forLearner) ?? surroundings)
      } catch is ToolsRequired {
        try CurrentProcess.exec(try await Grader(surroundings).tools(), words)
      }
    } catch let error as UsageError {
      let help = Subcommand.invocation("help \(topic)").trimmed
      console.writeError("\(error.message)\n  \(help)")
      return 2
    } catch is CancellationError {
      // Ctrl-C was pressed, and what had to be finished first is finished.
      return 130
    } catch {
      console.writeError("\(error)")
      return 1
    }
  }

  /// Shows a help text if one is asked for, in any of the ways in which people ask.
  private func showHelp(for words: [String]) throws -> Bool {
    let asks = words.contains("--help") || words.contains("-h")
    guard asks || words.first == "help" else { return false }
    let topic = words.drop { $0 == "help" }.first { !$0.hasPrefix("-") }
    let command = try topic.map(command(named:))
    console.write(command?.help(style: console.style) ?? Subcommand.overview(style: console.style))
    return true
  }

  private func command(named name: String) throws -> Subcommand {
    if let command = commands.first(where: { $0.name == name }) { return command }
    let known = commands.map(\.name).filter { !$0.isEmpty } + ["help"]
    throw UsageError("There is no command '\(name)'.\(name.suggestion(among: known))")
  }
}
