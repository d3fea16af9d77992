import Curriculum
import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct CommandLineTests {
  @Test(arguments: [
    ("chekc 1", "Unknown subcommand 'chekc'. Did you mean 'check'?", "help"),
    ("frobnicate", "Unknown subcommand 'frobnicate'.", "help"),
    ("check 1.11", "There is no step 1.11. Chapter 1 has steps 1.1 to 1.10.", "help check"),
    (
      "check one", "Expected a chapter, such as 1, or a step, such as 1.3, but got 'one'.",
      "help check"
    ),
    ("rules", "'rules' needs a chapter, such as 1, or a step, such as 1.3.", "help rules"),
    ("check 1 --jsno", "Unknown option '--jsno'. Did you mean '--json'?", "help check"),
    ("--verbose", "Unknown option '--verbose'.", "help"),
    ("--short --full", "--short and --full can't be used together.", "help"),
    (
      "reset 2 --empty",
      "--empty works only with chapters 3, 4 and 7. Chapter 2 has no shared state to design.",
      "help reset"
    ),
    (
      "reset 8 --empty",
      "--empty works only with chapters 3, 4 and 7. Chapter 8 builds on the state from chapter 4.",
      "help reset"
    ),
    ("check 1 2", "Unexpected argument '2'.", "help check"),
    (
      "check 3.7 --runs 9", "--runs applies only to the steps titled “The cluster”, such as 3.8.",
      "help check"
    ),
    ("check 1 --json=yes", "--json doesn't take a value.", "help check"),
    ("hint 1.1 --level", "Missing value for '--level <level>'.", "help hint"),
    ("hint 1.1 --level 4", "--level must be an integer from 1 to 3, not '4'.", "help hint"),
    ("certify 1.2 --quick", "--quick can't be used with a single step.", "help certify"),
    ("certify --quick --sample 3", "--sample can't be used with --quick.", "help certify"),
    (
      "simulate 2 --live",
      "--live works only with \(Curriculum.chapters(with: .cluster).listDescription).",
      "help simulate"
    ),
    (
      "simulate 3 --live --diagram", "--live and --diagram can't be used together.", "help simulate"
    ),
    (
      "simulate 1 --inject heal",
      "--inject works only with \(Curriculum.chapters(with: .cluster).listDescription).",
      "help simulate"
    ),
    (
      "simulate 3 --drop 9-7", "--drop must be message numbers, such as 9,12-14, not '9-7'.",
      "help simulate"
    ),
    ("simulate 6 --servers 3", "Chapter 6 has no servers.", "help simulate"),
    ("simulate 3 --checker mine", "--checker works only with chapter 4.", "help simulate"),
    (
      "simulate 4 --checker me", "--checker must be 'mine' or 'solution', not 'me'.",
      "help simulate"
    ),
    (
      "explore 6 --model strong",
      "Unknown model 'strong'. Choose from: linearizable, sequential, causal, eventual, broken.",
      "help explore"
    ),
    ("simulate 3 --page 0", "--page requires --live.", "help simulate"),
    ("update ../old", "To update from a folder, put --from before it.", "help update"),
    (
      "update 1 --from a", "'update' takes either a chapter or --from <folder>, but not both.",
      "help update"
    ),
    (
      "update",
      "'update' needs --from <folder>. Run it in a fresh copy, and name your old one.",
      "help update"
    ),
    ("help chekc", "Unknown subcommand 'chekc'. Did you mean 'check'?", "help"),
  ])
  func `a usage error explains the problem and points to the help`(
    _ line: String, _ message: String, _ help: String
  ) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run(line) == 2)
    #expect(
      workbook.errors.text
        == "\(message)\n  See 'swift run workbook \(help)' for more information.\n"
    )
    #expect(workbook.output.text == "")
  }

  @Test func `an unknown chapter is reported with the list of chapters`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("check 70") == 2)
    let chapters = Curriculum.chapters.map { "\($0.number) \($0.title)" }.joined(separator: ", ")
    #expect(
      workbook.errors.text.replacingOccurrences(of: "\n", with: " ")
        == "There is no chapter 70. Chapters: \(chapters).   See 'swift run workbook help check' "
        + "for more information. "
    )
  }

  @Test func `the overview lists every subcommand`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    for line in ["help", "--help", "-h"] { #expect(await workbook.run(line) == 0) }
    for command in Subcommand.all where !command.name.isEmpty {
      #expect(workbook.output.text.contains("\n  \(command.name) "))
      #expect(workbook.output.text.contains(command.summary))
    }
    #expect(workbook.errors.text == "")
  }

  @Test(arguments: Subcommand.all.map(\.name).filter { !$0.isEmpty })
  func `every subcommand has a help page`(_ name: String) async throws {
    for line in ["help \(name)", "\(name) --help", "\(name) -h", "--help \(name)"] {
      let workbook = try TestWorkbook()
      defer { workbook.remove() }
      #expect(await workbook.run(line) == 0)
      #expect(workbook.output.text.hasPrefix("OVERVIEW: "))
      let parts = [
        "\nUSAGE: swift run workbook \(name)", "\nOPTIONS:\n",
        "\n  -h, --help              Show help information.\n", "\nEXAMPLES:\n", "\nEXIT CODES:\n",
      ]
      for part in parts {
        #expect(workbook.output.text.contains(part), "\(line) shows \(part)")
      }
    }
  }

  @Test func `advice chooses the code for exactly the commands that have that option`() {
    let choices: [(code: CodeSelection, option: String)] = [
      (.solution, "--solution"), (.learner(folder: "a"), "--of <folder>"),
      (.mixed(folders: ["a", "b"], includesSolution: false), "--of <folder> ..."),
    ]
    for command in Subcommand.all where !["hint", "rules"].contains(command.name) {
      for (code, option) in choices {
        // `carry --solution` only points to `--undo`.
        let hasOption: Bool =
          command.name != "carry" && command.options.contains { $0.term.hasPrefix(option) }
        let line: String? = WorkbookCommand(command.name).line(running: code)
        #expect((line != nil) == hasOption, "\(command.name) \(option)")
      }
    }
  }

  @Test func `help pages fit a narrow terminal`() throws {
    let style = TextStyle(width: 40, usesColor: false)
    for command in Subcommand.all {
      for line in command.help(style: style) + Subcommand.overview(style: style) {
        // A command is never split, so that it can be pasted.
        #expect(line.count <= 40 || line.contains(/^ *[`']?(swift|redis-cli)\s/), "\(line)")
      }
    }
  }

  @Test func `an option's value can follow a space or an equals sign`() throws {
    let command = try #require(Subcommand.all.first { $0.name == "hint" })
    let spaced = try Arguments(["1.1", "--level", "2"], command: command)
    let joined = try Arguments(["--level=2", "1.1"], command: command)
    #expect(spaced == joined)
    #expect(try spaced.integer("--level", in: 1...3) == 2)
    #expect(try spaced.selection().step?.number == "1.1")
  }

  @Test(arguments: [
    ("chekc", "check"), ("hnit", "hint"), ("rest", "reset"), ("dif", "diff"), ("wacth", "watch"),
  ])
  func `a suggestion tolerates a small typo`(_ word: String, _ expected: String) {
    #expect(word.closestMatch(among: Subcommand.all.map(\.name) + ["help"]) == expected)
  }

  @Test func `nothing is suggested for an unrelated word`() {
    #expect("x".closestMatch(among: ["check"]) == nil)
    #expect("simulation".closestMatch(among: ["check", "hint"]) == nil)
  }
}

@Suite(.concurrent) struct RootTests {
  @Test func `the root is found from a subfolder`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let subfolder = workbook.url.appendingPathComponent("Chapters/01-Tasks")
    #expect(try WorkbookFolder.findRoot(from: subfolder, executable: nil).path == workbook.url.path)
    #expect(
      try WorkbookFolder.findRoot(from: workbook.url, executable: nil).path == workbook.url.path)
  }

  @Test func `the root is found from the executable`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let program = workbook.url.appendingPathComponent(".build/debug/workbook")
    let elsewhere = URL(fileURLWithPath: "/")
    #expect(
      try WorkbookFolder.findRoot(from: elsewhere, executable: program).path == workbook.url.path)
  }

  @Test func `running outside a workbook is an error`() {
    let error = #expect(throws: WorkbookError.self) {
      try WorkbookFolder.findRoot(from: URL(fileURLWithPath: "/"), executable: nil)
    }
    #expect(
      error?.description
        == "Can't find the workbook: neither / nor any folder above it contains Package.swift, "
        + "Chapters, and Solutions. Run the command from the folder that you cloned."
    )
  }
}
