import Curriculum
import Grading
import SwiftSource
import Testing

@testable import CLI
@testable import Feedback

@Suite(.concurrent) struct RenamerTests {
  private func renamed(_ members: String, in chapter: Int) -> String? {
    let header = "actor State: SomeChapter {\n"
    let renamer = ChapterRenamer(
      ["State.swift": header + members + "}"], chapter: Curriculum.chapters[chapter - 1])
    return renamer.files["State.swift"].map { String($0.dropFirst(header.count).dropLast()) }
  }

  @Test(arguments: [
    (4, "takeEntries(of: entries(for: peer))", "appendEntries(from: makeAppendEntries(for: peer))"),
    (4, #"print("é waiting: \(waiting)")"#, #"print("é waiting: \(pendingClients)")"#),
    (4, "let waiting = waiting\nuse(waiting)", "let waiting = pendingClients\nuse(waiting)"),
    (4, "/* waiting in `waiting` */", "/* waiting in `pendingClients` */"),
    (
      5, "all.flatMap(record) + all.map(record(of:))",
      "all.flatMap(encodeRecord) + all.map(encodeRecord(_:))"
    ),
    (5, "folder.replace(file, with: draft)", "directory.rename(temporaryFile, to: walFile)"),
    (5, "saved = setup.saved", "durableState = setup.persistedState"),
    (
      6, #"behind(get, in: all).map(\.called)"#,
      #"writerSession(before: get, in: all).map(\.callTime)"#
    ),
    (6, "Situation(done: [], value: nil)", "SearchState(appliedCounts: [], value: nil)"),
    (7, "number = command.number", "lastSequenceNumber = command.sequenceNumber"),
    (9, "store.contents == snapshot?.contents", "store.serialize() == snapshot?.data"),
    (10, "if let newcomer { teach(newcomer) }", "if let nonVoter { catchUp(nonVoter) }"),
    (
      10, "if let goal = x { goal } else { goal }",
      "if let goal = x { goal } else { catchUpTarget }"
    ),
    (10, "let nonVoter = 1; newcomer = nonVoter", "let nonVoter = 1; self.nonVoter = nonVoter"),
  ])
  func `a use gets its new name`(_ chapter: Int, _ old: String, _ new: String) {
    #expect(renamed("func f() { \(old) }", in: chapter) == "func f() { \(new) }")
  }

  @Test(arguments: [
    "func f(next: Int) { use(next, index.next, index.number, goal: .registered(id)) }",
    "func f() { for (goal, next) in all { use(goal, next) } }",
    "func f() { all.map { saved, file in saved + file } }",
    "func f() { switch x { case .some(let next): use(next) } }",
    "func f() { var a = 0, goal = 1; goal += a }",
    "struct Mine { var servers = 0; func f(other: Mine) { use(servers, other.servers) } }",
    "func f() { struct Mine { var kept = 0 }; use(all[0].kept) }",
    "func f() { ( func g ] (a: Int) {} for let",
    "struct Gap {}; func f() -> Gap { Gap() }",
  ])
  func `the learner's own names are left alone`(_ code: String) {
    #expect(renamed(code, in: 10) == code)
  }

  @Test func `a parameter is renamed unless the body uses its new name`() {
    #expect(
      renamed("func isMajority(_ voters: V) { voters + servers }", in: 10)
        == "func isQuorum(_ servers: V) { servers + configuration }")
    #expect(
      renamed("func teach(_ newcomer: S) { let server = newcomer }", in: 10)
        == "func catchUp(_ newcomer: S) { let server = newcomer }")
  }

  @Test(arguments: [
    (4, "appendEntries", "takeEntries"),
    (4, "nextIndex(afterRejectionAt:hint:)", "backingUp(from:to:)"),
    (7, "apply(_: SessionCommand)", "apply(_: NumberedCommand)"),
    (9, "init(serialized:)", "init(contents:)"),
    (9, "serialize", "makeContents"),
  ])
  func `a step's function has a legacy name`(_ chapter: Int, _ new: String, _ old: String) {
    #expect(Rename.legacyName(ofFunction: new, inChapter: chapter) == old)
  }
}
