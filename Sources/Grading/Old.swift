package import Simulator

extension RuleViolation {
  @available(*, deprecated, message: "pass expected: and actual:")
  package init(
    _ rule: Rule, _ happened: String, facts: [Fact] = [], reference: String? = nil,
    trace: [TaskEvent] = [], replayCommand: String? = nil
  ) {
    self.init(rule, happened, facts: facts, expected: reference ?? "", actual: "")
  }
}
extension Rule {
  @available(*, deprecated, message: "pass expected: and actual:")
  package func violation(
    _ happened: String, _ facts: [Fact] = [], reference: String? = nil, at time: Duration? = nil,
    isAboutClients: Bool = false
  ) -> RuleViolation {
    violation(
      happened, facts, expected: reference ?? "", actual: "", at: time,
      isAboutClients: isAboutClients)
  }
}
extension CheckContext {
  @available(*, deprecated, message: "pass expected: and actual:")
  package func violation(_ happened: String, _ facts: [Fact] = [], reference: String? = nil)
    -> RuleViolation
  {
    rule.violation(happened, facts, expected: reference ?? "", actual: "")
  }
  @available(*, deprecated, message: "pass expected: and actual:")
  package func expect(
    _ holds: Bool, _ happened: @autoclosure () -> String, _ facts: @autoclosure () -> [Fact] = [],
    reference: @autoclosure () -> String? = nil
  ) throws {
    if !holds { throw violation(happened(), facts(), expected: reference() ?? "", actual: "") }
  }
}
