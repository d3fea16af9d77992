internal import Simulator

extension Check {
  /// Returns a check that calls `handler` instead of failing.
  package func onViolation(_ handler: @escaping @Sendable () throws -> Void) -> Check {
    wrapped { run in
      if try !Self.passes(run) { try handler() }
      return nil
    }
  }

  /// Returns a check that applies only to code that passes all of `prerequisites`.
  package func onlyIfPassing(_ prerequisites: Check...) -> Check {
    wrapped { run in try Self.allPass(prerequisites) ? run() : nil }
  }

  /// Returns a check whose failures count only for code that passes all of `others`.
  ///
  /// Use it if a check runs another step's code, whose bugs that step should report.
  package func excusedByFailure(of others: [Check]) -> Check {
    wrapped { run in
      do {
        return try run()
      } catch let error where error is RuleViolation || error is ShrinkableViolation {
        guard try RunLog.withSideRun({ try Self.allPass(others) }) else { return nil }
        throw error
      }
    }
  }

  /// Returns a check that reports every failure under its own rule.
  ///
  /// By default, a simulated cluster reports failures under the cluster step's rules instead.
  package func reportingUnderOwnRule() -> Check {
    wrapped { run in
      do {
        return try run()
      } catch let shrinkable as ShrinkableViolation {
        throw ShrinkableViolation(violation: shrinkable.violation.citing(rule)) {
          try shrinkable.shrink()?.citing(rule)
        }
      }
    }
  }

  /// Returns a check that reports the first violation it finds, without shrinking it.
  package func withoutShrinking() -> Check {
    wrapped { run in
      do {
        return try run()
      } catch let shrinkable as ShrinkableViolation {
        throw shrinkable.violation
      }
    }
  }

  /// Returns a check that reports a violation with a more telling example, if there is one.
  ///
  /// The example takes the place of a shrunk run, so it can't change the verdict or the rule.
  package func preferring(
    _ example: @escaping @Sendable (RuleViolation) throws -> RuleViolation?
  ) -> Check {
    wrapped { run in
      do {
        return try run()
      } catch let violation as RuleViolation {
        throw ShrinkableViolation(violation: violation) { try example(violation) }
      } catch let shrinkable as ShrinkableViolation {
        throw ShrinkableViolation(violation: shrinkable.violation) {
          try example(shrinkable.violation) ?? shrinkable.shrink()
        }
      }
    }
  }

  private static func allPass(_ checks: [Check]) throws -> Bool {
    try checks.allSatisfy { try passes($0.run) }
  }

  private static func passes(_ run: () throws -> String?) throws -> Bool {
    do {
      _ = try run()
      return true
    } catch is RuleViolation, is ShrinkableViolation {
      return false
    }
  }
}

extension RuleViolation {
  fileprivate func citing(_ rule: Rule) -> RuleViolation {
    var violation: RuleViolation = self
    violation.rule = rule
    return violation
  }
}
