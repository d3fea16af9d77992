import Curriculum
import Lab
import Testing

@testable import Commands
@testable import tools

/// Mistakes and variants as types of one module.
@Suite struct EntryTests {
  @Test func `every type that an entry declares gets a name of its own`() {
    let entry = Entry(
      name: "votes-2.0",
      files: [
        "b/State.swift": """
        import struct Foundation.Date
        // A class of things: the State is one.
        public actor State: Chapter {
          enum Kind { case other }
          var store = Store<PersistentState>(), state = Kind.other
        }
        @frozen public struct Store<Value> {}
        """,
        "a/Other.swift": "extension State {\n  func store() -> [Store<Int>] { [] }\n}",
      ], chapter: Curriculum.chapters[0], steps: [])
    #expect(entry.holderName == "Entry_votes_2_0")
    #expect(
      entry.text == """
        extension State_votes_2_0 {
          func store() -> [Store_votes_2_0<Int>] { [] }
        }
        import struct Foundation.Date
        // A class of things: the State_votes_2_0 is one.
        public actor State_votes_2_0: Chapter {
          enum Kind { case other }
          var store = Store_votes_2_0<PersistentState>(), state = Kind.other
        }
        @frozen public struct Store_votes_2_0<Value> {}
        public final class Entry_votes_2_0: StateHolder {
          public static var state: Any { State_votes_2_0.self }
        }

        """)
  }

  @Test func `what a chapter is judged with has a fingerprint, and no more than that`() throws {
    let folder = try Folder()
    defer { folder.remove() }
    try folder.write("let one = 1", to: "Sources/Lab/One.swift")
    try folder.write("## Mutants\n", to: "Tests/Mutants/01-Tasks.md")
    let (tasks, counter) = (Curriculum.chapters[0], Curriculum.chapters[1])
    func fingerprints() throws -> [String] {
      try [tasks, counter].map { try $0.fingerprint(in: folder.surroundings) }
    }
    let before = try fingerprints()
    #expect(try fingerprints() == before)
    try folder.write("A text", to: "Solutions/README.md")
    try folder.write("The learner's", to: tasks.statePath)
    #expect(try fingerprints() == before)
    for path in [
      tasks.solutionPath, "Sources/Curriculum/01-Tasks/One.swift", "Tests/Mutants/01-Tasks.md",
      "Tests/Mutants/W/01-A/B.swift",
    ] {
      let old = try fingerprints()
      try folder.write("Something else", to: path)
      let new = try fingerprints()
      #expect(new[0] != old[0] && new[1] == old[1], "\(path)")
    }
    try folder.write("let one = 2", to: "Sources/Lab/One.swift")
    let after = try fingerprints()
    #expect(after[0] != before[0] && after[1] != before[1])
  }
}
