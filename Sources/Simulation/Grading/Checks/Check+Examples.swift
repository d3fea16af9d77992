extension Check {
  /// Returns a check that reports a violation with a more telling example, if there is one.
  ///
  /// The example takes the place of a shrunk run, so it can't change the verdict or the rule.
  package func preferring(
    _ example: @escaping @Sendable (RuleViolation) throws -> RuleViolation?
  ) -> Check {
    let check = Check(rule, call: call) {
      do {
        return try run()
      } catch let violation as RuleViolation {
        throw ShrinkableViolation(violation: violation) { try example(violation) }
      } catch let shrinkable as ShrinkableViolation {
        throw ShrinkableViolation(violation: shrinkable.violation) {
          try example(shrinkable.violation) ?? shrinkable.shrink()
        }
      }
    }.needing(laterStep)
    let otherRules: [Rule] = rules.dropLast()
    return isEngine ? check.asEngine(alsoChecking: otherRules) : check.alsoChecking(otherRules)
  }
}
