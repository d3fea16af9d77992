import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Code that was pasted into a solved chapter 3, with the real compiler.
@Suite(.concurrent) struct PastedCodeTests {
  private let chapter: Chapter = CarryFixture.elections
  private static let role: String = "enum Role {\n  case follower, candidate, leader\n}"

  /// Where code can be pasted.
  enum Place { case end, actor, function, otherFile }

  private func makeWorkbook(pasting code: String, at place: Place) throws -> TestWorkbook {
    let workbook = try TestWorkbook()
    try paste(code, at: place, into: TestWorkbook.solution(of: chapter), in: workbook)
    return workbook
  }

  private func paste(_ code: String, at place: Place, into state: String, in workbook: TestWorkbook)
    throws
  {
    try FileManager.default.createSymbolicLink(
      at: workbook.url.appending(path: "Sources"),
      withDestinationURL: TestWorkbook.repositoryRoot.appending(path: "Sources"))
    var text: String = state
    switch place {
    case .end: text += code + "\n"
    case .actor: text.replace(/actor State.*\n/) { "\($0.0)\(code)\n" }
    case .function: text.replace(/func observe.*\n/) { "\($0.0)\(code)\n" }
    case .otherFile: try workbook.write(code + "\n", to: "Chapters/03-Elections/Types.swift")
    }
    try workbook.write(text, to: chapter.statePath)
  }

  private func firstError(in context: CommandContext) async throws -> CompileError? {
    let code = Submission(chapter: chapter, context: context)
    let problem = try await CompileDiagnoser(code, verifier: RewriteVerifier(context)).problem()
    guard case .doesNotCompile(let errors) = problem else { return nil }
    return errors.first
  }

  /// Deletes the lines that an error's message names.
  private func follow(_ error: CompileError, in workbook: TestWorkbook) throws {
    var numbers: [Int] = error.message.matches(of: /\d+/).compactMap { Int($0.0) }
    if error.message.contains(" to ") { numbers = Array(numbers[0]...numbers[1]) }
    let lines: [String] = try workbook.read(error.position.file).components(separatedBy: "\n")
    let kept: [String] = lines.indices.filter { !numbers.contains($0 + 1) }.map { lines[$0] }
    try workbook.write(kept.joined(separator: "\n"), to: error.position.file)
  }

  @Test(arguments: [
    (role, Place.actor, "Your `Role` hides"),
    ("public typealias Term = Int", .end, "Your `Term` hides"),
    (
      "public struct RequestVote { public struct Reply {} }", .otherFile, "Your `RequestVote` hides"
    ),
    // No error says that there are two types with this name.
    ("struct Quorum {}\nlet mine = Quorum(of: 3)", .end, "Your `Quorum` hides"),
    ("enum Role { case leader }\nif role == Role.leader {}", .function, "Your `Role` hides"),
    ("```swift\n_ = term\n```", .function, "Delete the Markdown fences on lines "),
    ("~~~\nlet mine = 1\n~~~", .otherFile, "Delete the Markdown fences on lines 1 and 3."),
    ("Sure! Here's an implementation:", .actor, "Delete the text on line "),
    ("**Key points:**\n- It adopts the term.", .function, "Delete the text on lines "),
    ("Let me know if you have questions.", .end, "Delete the text on line "),
  ])
  func `deleting the lines that the error names makes the code compile`(
    _ code: String, _ place: Place, _ start: String
  ) async throws {
    let workbook: TestWorkbook = try makeWorkbook(pasting: code, at: place)
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    let error: CompileError = try #require(try await firstError(in: context))
    try #require(error.message.hasPrefix(start), "\(error.message)")
    try follow(error, in: workbook)
    #expect(try await firstError(in: context) == nil)
  }

  private static let observe: String = "public func observe(_ term: Term) { currentTerm = term }"

  @Test(arguments: [
    (observe, Place.actor), ("extension State {\n\(observe)\n}", .end),
    ("import Raft\nextension State {\n\(observe)\n}", .otherFile),
  ])
  func `an answer beside its stub is kept, wherever it is`(_ code: String, _ place: Place)
    async throws
  {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    try paste(code, at: place, into: workbook.read(chapter.statePath), in: workbook)
    let context: CommandContext = try workbook.withProducts()
    var error: CompileError = try #require(try await firstError(in: context))
    let match = try #require(
      error.message.wholeMatch(
        of:
          /`observe\(_:\)` is declared both here and .*\d+\. This one is the skeleton's stub\. (.*)/
      ), "\(error.message)")
    error = CompileError(position: error.position, message: String(match.1))
    try follow(error, in: workbook)
    #expect(try await firstError(in: context) == nil)
    let text: String = Submission(chapter: chapter, context: context).sources.values.joined()
    #expect(text.contains(Self.observe) && !text.contains("todo(\"3.1 "))
  }

  @Test func `of two different answers, neither is called a stub`() async throws {
    let workbook: TestWorkbook = try makeWorkbook(pasting: Self.observe, at: .actor)
    defer { workbook.remove() }
    let error: CompileError? = try await firstError(in: workbook.withProducts())
    #expect(
      error?.message.hasSuffix("Keep the version that you want, and delete the other.") == true)
  }

  @Test func `a whole answer below the whole skeleton is kept`() async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let skeleton: String = try workbook.read(chapter.statePath)
    try paste(TestWorkbook.solution(of: chapter), at: .end, into: skeleton, in: workbook)
    let error: CompileError = try #require(try await firstError(in: workbook.withProducts()))
    #expect(error.message.hasPrefix("`State` is declared") && error.message.contains("stub"))
    #expect(error.position.line == skeleton.line(declaring: "State"))
  }

  @Test(arguments: [("–", "-"), ("−", "-"), ("≥", ">=")])
  func `a substituted character is named`(_ pasted: String, _ typed: String) async throws {
    let workbook: TestWorkbook = try makeWorkbook(pasting: "_ = 2 \(pasted) 1", at: .function)
    defer { workbook.remove() }
    let error: CompileError? = try await firstError(in: workbook.withProducts())
    #expect(error?.explanation?.hasPrefix("Type `\(typed)` in place of `\(pasted)`") == true)
  }

  @Test func `a harmless type isn't blamed for another error, and nor is a fence in a comment`()
    async throws
  {
    let code: String = "struct Snapshot {}\n/*\n```\n*/\nlet mine: Snapshot = 1"
    let workbook: TestWorkbook = try makeWorkbook(pasting: code, at: .otherFile)
    defer { workbook.remove() }
    #expect(try await firstError(in: workbook.withProducts())?.position.line == 5)
  }

  @Test(arguments: [
    "check 3.1", "diff 3.1", "carry 4", "reset 3.4 --catch-up", "board ROOT --chapters 3",
  ])
  func `every command leads with the same diagnosis`(_ line: String) async throws {
    let workbook: TestWorkbook = try makeWorkbook(pasting: Self.role, at: .end)
    defer { workbook.remove() }
    let before: String = try workbook.read(chapter.statePath)
    var context: CommandContext = try workbook.withProducts()
    _ = try await ProgramBuilder(context).bareRunner(for: chapter)
    let recorder = OutputRecorder()
    context.console = .capturing(recorder.add)
    _ = await workbook.run(line.replacing("ROOT", with: workbook.url.path), in: context)
    let number: Int = before.components(separatedBy: "\n").count - 3
    let start: String = recorder.text.components(separatedBy: "\n").prefix(5).joined(separator: " ")
    #expect(start.collapsingWhitespace.contains("State.swift:\(number): Your `Role` hides"))
    #expect(
      !recorder.text.contains("fails") && !recorder.text.contains(ChapterProgram.pluginModule))
    #expect(try workbook.read(chapter.statePath) == before)
  }

  @Test func `catching up deletes the fences, and keeps the code between them`() async throws {
    let workbook: TestWorkbook = try makeWorkbook(pasting: "```swift\n_ = term\n```", at: .function)
    defer { workbook.remove() }
    let expected: String = try workbook.read(chapter.statePath).replacing(/```.*\n/, with: "")
    #expect(await workbook.run("reset 3.2 --catch-up") == 0)
    #expect(workbook.output.text.hasPrefix("Deleted the Markdown fences on lines "))
    #expect(!workbook.output.text.contains("Replaced") && !workbook.output.text.contains("Wrote"))
    #expect(try workbook.read(chapter.statePath) == expected)
  }

  @Test func `catching up keeps a mistyped line of a later step`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let code: String = try TestWorkbook.solution(of: chapter).replacing(
      "func becomeLeader() {", with: "func becomeLeader() {\n    LogEntry(term a, command b)")
    try paste("", at: .end, into: code, in: workbook)
    #expect(await workbook.run("reset 3.1 --catch-up", in: try workbook.withProducts()) == 1)
    #expect(try workbook.read(chapter.statePath) == code + "\n")
  }

  @Test(arguments: [
    (role, Place.end), (observe, .actor), ("Hope this helps!", .function),
    ("if term > 0 {", .function), ("LogEntry(term term, command: a)", .function),
  ])
  func `the compiler's own error is shown beside any diagnosis`(_ code: String, _ place: Place)
    async throws
  {
    let workbook: TestWorkbook = try makeWorkbook(pasting: code, at: place)
    defer { workbook.remove() }
    let verifier = RewriteVerifier(try workbook.withProducts())
    let submission = Submission(chapter: chapter, context: verifier.context)
    let problem = try #require(try await CompileDiagnoser(submission, verifier: verifier).problem())
    let errors: [SubmissionError] = try await verifier.compileErrors(in: submission)
    let screen: String = problem.lines(for: chapter, style: .plain).joined().collapsingWhitespace
    for text in [screen, problem.message(for: chapter)] {
      #expect(errors.contains { text.contains($0.message) }, "\(text)")
    }
  }

  @Test func `diff doesn't judge a step that a missing brace has run into the next`() async throws {
    let workbook: TestWorkbook = try makeWorkbook(pasting: "    if term > 0 {", at: .function)
    defer { workbook.remove() }
    #expect(await workbook.run("diff 3", in: try workbook.withProducts()) == 0)
    let output: String = workbook.output.text.collapsingWhitespace
    #expect(output.contains("A `}` is missing above this line, in `observe`."))
    #expect(output.contains("3.1 Adopting a higher term: can't be compared until the braces match"))
    #expect(!output.contains("todo") && !output.contains("not implemented"))
  }

  @Test(arguments: [ChapterProgram.pluginModule, "Chapter03"])
  func `an error never names the chapter's module`(_ module: String) {
    let line: String = "Chapters/03-Elections/State.swift:1:1: error: bad type '\(module).Mine'"
    let log = BuildLog(lines: [line], root: URL(fileURLWithPath: "/"))
    #expect(log.errors.map(\.message) == ["bad type 'Mine'"])
  }
}
