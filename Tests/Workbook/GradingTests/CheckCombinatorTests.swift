import Testing

@testable import Grading

@Suite(.concurrent) struct CheckCombinatorTests {
  private static let rule = Rule("1.1.order", "Files are read in order.", section: "§1")
  private static let other = Rule("1.1.once", "Each file is read once.", section: "§2")

  @Test func `every combinator keeps all of a check's fields`() {
    let check: Check = Check(Self.rule, call: "read()") { _ in }
      .needing("1.2").asEngine(alsoChecking: [Self.other])
    let derived: [Check] = [
      check.onViolation {}, check.onlyIfPassing(check), check.excusedByFailure(of: [check]),
      check.reportingUnderOwnRule(), check.withoutShrinking(), check.preferring { _ in nil },
    ]
    for check in derived {
      #expect(check.rules == [Self.other, Self.rule])
      #expect(check.call == "read()" && check.laterStep == "1.2" && check.isEngine)
    }
  }

  @Test func `a check can cite its own rule, before and after shrinking`() throws {
    let violation: RuleViolation = Self.other.violation("It failed.", expected: "1", actual: "2")
    let check = Check(Self.rule) { _ in
      throw ShrinkableViolation(violation: violation) { violation }
    }
    let thrown: ShrinkableViolation = try #require(throws: ShrinkableViolation.self) {
      try check.reportingUnderOwnRule().run()
    }
    #expect(thrown.violation.rule == Self.rule)
    #expect(try thrown.shrink()?.rule == Self.rule)
  }
}
