internal import Contracts
internal import Grading
internal import Simulator

/// The checks of chapter 6, on any `State` that keeps its contract.
///
/// Nearly all of them are one: the learner's function is asked about every history up to a size,
/// the smallest first, and its answer is compared with the truth. So a wrong judge is shown a
/// history that a person can check by hand.
enum ConsistencyChecks<State: ConsistencyChapter> {
  typealias History = [ClientOperation]

  /// The checks of one step, in the order in which they are made.
  static func checks(for step: String, extraRuns: Int = 0) -> [Check] {
    switch step {
    case "6.1": realTimeOrderChecks
    case "6.2": validOrderChecks
    case "6.3": linearizabilityChecks
    case "6.4": firstViolationChecks
    case "6.5": sequentialConsistencyChecks
    case "6.6": sessionGuaranteeChecks
    case "6.7": causal
    case "6.8": classificationChecks
    case "6.9": perKeyChecks
    default: []
    }
  }

  /// More steps than any of these histories needs: the reference takes a few thousand.
  static var maxSteps: Int { 1_000_000 }

  /// Judges one case after another. Each may take some seconds of processor time: then it is taken
  /// for a search that does not end.
  ///
  /// - Parameters:
  ///   - history: what a judge is shown that gives up.
  ///   - without: a case without one of its operations; nil where it has no such one. A long case
  ///     is shown without all those that the judge is wrong without, too.
  static func makeCheck<Case: Sendable>(
    _ id: String, _ sentence: String, calling call: String, steps: Int = maxSteps,
    mayGiveUp: Bool = false, on cases: @escaping @Sendable () -> [Case],
    showing history: @escaping @Sendable (Case) -> History,
    shrinking: @escaping @Sendable (Case) -> (Int) -> Case? = { _ in { _ in nil } },
    _ judge: @escaping @Sendable (CheckContext, State, Case) throws -> Void
  ) -> Check {
    let section = "chapter 6, step " + id.prefix(3)
    return Check(id, sentence, section: section, calling: call) { runs in
      let limits = SimulationLimits(maxSteps: 1_000_000, trapsAtStepLimit: true, jobTimeout: 5)
      try Simulation(schedule: .inOrder, limits: limits).run { _ in
        for next in cases() {
          do {
            try judge(runs, State(steps: steps), next)
          } catch is Undecided where !mayGiveUp {
            throw runs.violation(
              "It gave up on a history that takes few steps.", history(next),
              actual: "Undecided, after \(steps) steps", expected: "an answer, after far fewer")
          } catch is Undecided {
          } catch var finding as RuleViolation {
            var (shown, index) = (next, 0)
            while let smaller = shrinking(shown)(index) {
              await Task.yield()
              do {
                try judge(runs, State(steps: steps), smaller)
                index += 1
              } catch let other as RuleViolation {
                (finding, shown) = (other, smaller)
              } catch { index += 1 }
            }
            throw finding
          }
          // The time for the next case begins anew.
          await Task.yield()
        }
      }
    }
  }

  /// Asks one question about each history, and compares the answer with the right one.
  ///
  /// - Parameter question: in words, as they follow "It was asked".
  static func oracleCheck<Answer: Equatable & Sendable>(
    _ id: String, _ sentence: String, calling call: String, steps: Int = maxSteps,
    mayGiveUp: Bool = false, summary question: @escaping @Sendable (History) -> String,
    actual answer: @escaping @Sendable (State, History) throws -> Answer,
    expected truth: @escaping @Sendable (History) -> Answer,
    describing words: @escaping @Sendable (Answer) -> String = { "\($0)" },
    shrinking: @escaping @Sendable (History) -> (Int) -> History? = { _ in { _ in nil } },
    on histories: @escaping @Sendable () -> [History]
  ) -> Check {
    makeCheck(
      id, sentence, calling: call, steps: steps, mayGiveUp: mayGiveUp, on: histories,
      showing: \.self, shrinking: shrinking
    ) { runs, judge, history in
      let (said, right) = (try answer(judge, history), truth(history))
      if said == right { return }
      throw runs.violation(
        "It was asked \(question(history)).", history, actual: words(said), expected: words(right))
    }
  }
}
