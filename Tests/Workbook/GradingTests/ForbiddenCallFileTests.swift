import Testing

@testable import Grading
@testable import SwiftSource

/// The same code must be judged the same, whichever file it's in.
@Suite(.concurrent) struct ForbiddenCallFileTests {
  private let step: Step = Step("9.1", "A step", ["first"])

  /// Returns the calls that are rejected when `other` is a second file of the chapter.
  private func rejected(state: String, other: String, isInherited: Bool = false) -> [String] {
    SourceFile("actor State {\n\(state)\n}").forbiddenCalls(
      from: step.functions, path: "State.swift",
      otherFiles: [("Other.swift", SourceFile("extension State {\n\(other)\n}"))],
      inheritedPaths: isInherited ? ["Other.swift"] : []
    ).map { "\($0.path) \($0.call.spelling)" }
  }

  @Test(arguments: [
    ("func helper() { _ = id.hashValue }", nil),
    ("var key: Int { id.hashValue }", nil),
    ("func helper(_ bytes: [UInt8]) { _ = bytes.hashValue }", ".hashValue"),
    ("func unused() { print(Date()) }", nil),
    ("func first(_ other: Int) {}\nfunc helper() { inner() }\nfunc inner() { exit(1) }", "exit"),
    ("var now: Date { Date() }", "Date"),
    ("func helper() { sleep(1) }", nil),
  ])
  func `a helper is judged the same in any file`(_ helper: String, _ call: String?) {
    let state = "func first() { helper() }\nfunc sleep(_ ticks: Int) {}"
    let calls = [call].compactMap(\.self)
    #expect(rejected(state: "\(state)\n\(helper)", other: "") == calls.map { "State.swift \($0)" })
    for isInherited in [false, true] {
      #expect(
        rejected(state: state, other: helper, isInherited: isInherited)
          == calls.map { "Other.swift \($0)" })
    }
  }

  @Test func `a function in another file shadows a forbidden name`() {
    #expect(rejected(state: "func first() { abort() }", other: "func abort() {}") == [])
  }

  @Test func `a step is scanned if it has moved to another file`() {
    #expect(rejected(state: "", other: "func first() { usleep(1) }") == ["Other.swift usleep"])
  }

  @Test func `a carried step counts against every step, but a later step doesn't`() {
    let other = "public func second() { _ = Date(); _ = id.hashValue }"
    #expect(rejected(state: "", other: other, isInherited: true) == ["Other.swift Date"])
    #expect(rejected(state: "", other: other) == [])
  }
}
