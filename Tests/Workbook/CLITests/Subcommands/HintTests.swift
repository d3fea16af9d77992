import Curriculum
import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct HintTests {
  private static let hintsFile = """
    # Hints

    ## 1.1 Sequential awaits

    ### Where to look

    The first section,
    on `await`.

    - one
    - two

    ### The idea

    A loop.

    ### Almost the code

    ```swift
    // ## not a heading
    for name in names {
    ```

    ## 1.2 Concurrent reads
    ### Where to look
    There.
    ### The idea
    This.

    """

  private func makeWorkbook() throws -> TestWorkbook {
    let workbook = try TestWorkbook()
    try workbook.write(Self.hintsFile, to: "Chapters/01-Tasks/Hints.md")
    return workbook
  }

  private static let firstHint = """
    1.1 Sequential awaits: hint 1 of 3, where to look
      The first section, on `await`.
      - one
      - two


    """
  private static let secondHint = "1.1 Sequential awaits: hint 2 of 3, the idea\n  A loop.\n\n"
  private static let thirdHint = """
    1.1 Sequential awaits: hint 3 of 3, almost the code
        // ## not a heading
        for name in names {


    """
  private static let nextHintFooter = """
    Still stuck?
      swift run workbook hint 1.1   show the next hint

    """
  private static let lastHintFooter = """
    That was the last hint.
      swift run workbook hint 1.1   show all three again
      swift run workbook diff 1.1   see all the code for this step

    """

  @Test func `hints are shown one at a time, and then all together`() async throws {
    let workbook = try makeWorkbook()
    defer { workbook.remove() }
    for _ in 1...5 { #expect(await workbook.run("hint 1.1") == 0) }
    let all = Self.firstHint + Self.secondHint + Self.thirdHint + Self.lastHintFooter
    #expect(
      workbook.output.text
        == Self.firstHint + Self.nextHintFooter + Self.secondHint + Self.nextHintFooter
        + Self.thirdHint + Self.lastHintFooter + all + all)
    #expect(try workbook.read(".workbook/hints.json") == "{\"1.1\":3}\n")
  }

  @Test(arguments: Curriculum.chapters.map(\.number))
  func `every hint fits in 80 columns without a broken word`(number: Int) throws {
    let chapter: Chapter = Curriculum.chapters[number - 1]
    let context = CommandContext(root: TestWorkbook.repositoryRoot, console: .silent)
    let sections = StepSections(try context.read(chapter.hintsPath))
    func words(in lines: [String]) -> [Substring] {
      lines.filter { !$0.hasPrefix("```") }.flatMap { $0.split(separator: " ") }
        .filter { $0 != "//" }
    }
    for markdown in chapter.steps.flatMap({ sections[$0] }) {
      let lines: [String] = TextStyle(width: 80, usesColor: false).markdown(markdown, indent: 2)
      #expect(lines.filter { $0.displayWidth > 80 } == [])
      #expect(words(in: lines) == words(in: markdown))
    }
  }

  @Test func `a comment that's wrapped stays a comment`() {
    let code: [String] = [
      "```swift", "  call(first) // The reason takes more than one line.", "```",
    ]
    #expect(
      TextStyle(width: 40, usesColor: false).markdown(code, indent: 2)
        == ["      call(first) // The reason takes", "      // more than one line."])
  }

  @Test func `a specific level can be requested`() async throws {
    let workbook = try makeWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("hint 1.1 --level 2") == 0)
    #expect(
      workbook.output.text == Self.secondHint + """
        Still stuck?
          swift run workbook hint 1.1 --level 3   show the next hint

        """)
  }

  @Test func `a chapter number selects its first unimplemented step`() async throws {
    let workbook = try makeWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("hint 1") == 0)
    #expect(workbook.output.text == Self.firstHint + Self.nextHintFooter)
  }

  @Test func `hint asks for a step number if the chapter has no todo left`() async throws {
    let workbook = try makeWorkbook()
    defer { workbook.remove() }
    try workbook.write("public actor State {}", to: "Chapters/01-Tasks/State.swift")
    #expect(await workbook.run("hint 1") == 0)
    #expect(
      workbook.output.text == """
        Nothing is failing and no required step is left in chapter 1, so there's no hint. To get one anyway,
        name its step.
          swift run workbook check 1   see where the chapter stands

        """)
  }

  @Test func `a hint is shown even if progress can't be saved`() async throws {
    let workbook = try makeWorkbook()
    defer { workbook.remove() }
    // A file named `.workbook` prevents anyone, even root, from creating that folder.
    try workbook.write("", to: ".workbook")
    #expect(await workbook.run("hint 1.1") == 0)
    #expect(
      workbook.output.text == Self.firstHint + """
        Can't write .workbook/hints.json, so the workbook won't remember which hints you've seen.
          swift run workbook hint 1.1 --level 2   show the next hint

        """)
  }

  @Test func `a step with fewer than three hints is an error`() async throws {
    let workbook = try makeWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("hint 1.2") == 1)
    #expect(
      workbook.errors.text
        == "Chapters/01-Tasks/Hints.md needs three hints for 1.2 Concurrent reads.\n")
  }

  @Test func `a missing file is reported with a way to restore it`() async throws {
    let workbook = try makeWorkbook()
    defer { workbook.remove() }
    try FileManager.default.removeItem(
      at: workbook.url.appendingPathComponent("Chapters/01-Tasks/State.swift"))
    #expect(await workbook.run("hint 1") == 1)
    #expect(
      workbook.errors.text
        == "Chapters/01-Tasks/State.swift is missing. Run `swift run workbook reset 1` to restore "
        + "the skeleton.\n"
    )
  }
}
