internal import Curriculum
package import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import Releases

/// Parses a command line and runs the subcommand that it names.
package struct CommandDispatcher {
  let commands: [Subcommand]
  let console: Console

  package init(commands: [Subcommand], console: Console) {
    self.commands = commands
    self.console = console
  }

  /// Runs one of `commands` with the process's arguments, then exits.
  package static func main(_ commands: [Subcommand]) async -> Never {
    let environment = ProcessInfo.processInfo.environment
    let words = Array(CommandLine.arguments.dropFirst())
    let currentDirectory = URL(fileURLWithPath: FileManager.default.currentDirectoryPath)
    let executable = Bundle.main.executableURL?.realPath
    let root = Result {
      try WorkbookFolder.findRoot(from: currentDirectory, executable: executable)
    }
    let program = WorkbookCommand.Program(forCloneAt: try? root.get(), environment: environment)
    let console = Console.standard(environment: environment, program: program)
    Interrupts.exitOnSignal {
      console.endProgress()
      console.endPanel()
    }
    let code = await CommandDispatcher(commands: commands, console: console).run(words) {
      CommandContext(
        root: try root.get(), console: console, environment: environment, executable: executable)
    }
    exit(code)
  }

  /// Runs the named subcommand, or the default if none is named, and returns the exit code.
  package func run(
    _ words: [String], makeContext: @Sendable () throws -> CommandContext
  ) async -> Int32 {
    // A usage error points to this subcommand's help.
    var topic = ""
    do {
      if try showHelp(for: words) { return 0 }
      if words.first == "--version" {
        console.write(WorkbookVersion.current)
        return 0
      }
      let command = try command(named: words.first.map { $0.hasPrefix("-") ? "" : $0 } ?? "")
      topic = command.name
      let arguments = try Arguments(
        Array(words.dropFirst(command.name.isEmpty ? 0 : 1)), command: command)
      for (option, values) in arguments.replacedValues.sorted(by: { $0.key < $1.key }) {
        for value in values {
          console.writeWarning(
            "\(option) \(value) has no effect, because \(option) is given again.")
        }
      }
      var context = try makeContext()
      // JSON is the same on every machine.
      if arguments.has("--json") {
        context.console = context.console.describing(.own, using: .swiftRun)
      }
      context.runCommand = { [commands] words, context in
        await CommandDispatcher(commands: commands, console: context.console).run(words) { context }
      }
      return try await run(command, with: arguments, in: context)
    } catch let error as UsageError {
      let help: String = console.style.line("help \(topic)")
      console.writeError("\(error.message)\n  See '\(help)' for more information.")
      return 2
    } catch is CancellationError {
      // The user pressed Ctrl-C, and cleanup has finished.
      return 130
    } catch {
      console.writeError("\(error)")
      return 1
    }
  }

  /// Runs a subcommand, and ends its output with a warning if it has used an edited solution.
  private func run(_ command: Subcommand, with arguments: Arguments, in context: CommandContext)
    async throws -> Int32
  {
    var chapters: [Chapter] = arguments.chaptersOfUsedSolutions(in: context)
    let code: Int32
    do {
      code = try await command.run(arguments, context.selectingCode(for: arguments))
    } catch let required as ExecutableRequired {
      let executable: URL = try await ProgramBuilder(context).executable(required)
      try CurrentProcess.exec(executable, arguments.words)
    } catch let error as WorkbookError {
      console.writeError("\(error)")
      code = 1
      // An edit that leaves a solution's steps unreadable can stop any command.
      chapters += Curriculum.chapters.filter { (try? context.solution(of: $0)) == nil }
    }
    if let edits = await EditedSolutions(of: chapters.unique, context: context) {
      console.writeWarning("\(edits.problem) \(edits.remedy)")
    }
    return code
  }

  /// Handles `help`, `--help`, and `-h`, and returns whether it showed any help.
  private func showHelp(for words: [String]) throws -> Bool {
    let hasHelpFlag = words.contains("--help") || words.contains("-h")
    guard hasHelpFlag || words.first == "help" else { return false }
    let topic = words.drop { $0 == "help" }.first { !$0.hasPrefix("-") }
    let command = try topic.map(command(named:))
    console.write(command?.help(style: console.style) ?? Subcommand.overview(style: console.style))
    return true
  }

  private func command(named name: String) throws -> Subcommand {
    if let command = commands.first(where: { $0.name == name }) { return command }
    let knownNames = commands.map(\.name).filter { !$0.isEmpty } + ["help"]
    throw UsageError("Unknown subcommand '\(name)'.\(name.suggestion(among: knownNames))")
  }
}

extension CommandContext {
  /// Returns a context for the code that `--of` and `--solution` choose.
  fileprivate func selectingCode(for arguments: Arguments) throws -> CommandContext {
    // A mixed cluster makes a context for each answer.
    if case .mixed = arguments.code { return self }
    var context: CommandContext = self
    if let folder = arguments.learnerFolders.first { context = try forLearner(in: folder) }
    if arguments.code == .solution {
      context.console = console.describing(.solution, at: context.console.style.actualPaths)
    }
    return context
  }
}
