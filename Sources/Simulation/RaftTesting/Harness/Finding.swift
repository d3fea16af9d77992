package import Grading
internal import Simulator

/// Something that a harness saw the server do wrong. The caller decides which rule it violates.
package struct Finding: Sendable {
  package let summary: String
  package let facts: [Fact]
  package let expected: String
  package let actual: String
  /// When it happened, if the run has gone on since.
  package var time: Duration?
}

extension CheckContext {
  /// Throws a violation of this check's rule if there's a finding.
  package func expect(no finding: Finding?) throws {
    guard let finding else { return }
    throw violation(
      finding.summary, finding.facts, expected: finding.expected, actual: finding.actual,
      at: finding.time)
  }
}

extension RandomHistory {
  /// Throws a violation of `property` if there's a finding.
  package func expect(no finding: Finding?, _ property: @autoclosure () -> Property) throws {
    guard let finding else { return }
    try expect(
      false, property(), finding.summary, finding.facts, expected: finding.expected,
      actual: finding.actual)
  }
}
