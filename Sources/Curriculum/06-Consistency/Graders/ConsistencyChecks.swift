internal import Contracts
internal import Lab
internal import RaftLab
internal import Simulator

/// The checks of chapter 6, on any `State` that keeps its contract.
///
/// Nearly all of them are one: the learner's function is asked about every history up to a size,
/// the smallest first, and its answer is compared with the truth. So a wrong judge is shown a
/// history that a person can check by hand.
enum ConsistencyChecks<State: ConsistencyChapter> {
  typealias History = [ClientOperation]

  /// The checks of one step, in the order in which they are made.
  static func checks(on step: String, runs: Int = 0) -> [Check] {
    switch step {
    case "6.1": before
    case "6.2": explaining
    case "6.3": linearizable
    case "6.4": firstImpossible
    case "6.5": sequential
    case "6.6": sessions
    case "6.7": causal
    case "6.8": stores
    case "6.9": byKey
    default: []
    }
  }

  /// More steps than any of these histories needs: the reference takes a few thousand.
  static var steps: Int { 1_000_000 }

  /// Judges one case after another. Each may take some seconds of processor time: then it is taken
  /// for a search that does not end.
  ///
  /// - Parameters:
  ///   - history: what a judge is shown that gives up.
  ///   - without: a case without one of its operations; nil where it has no such one. A long case
  ///     is shown without all those that the judge is wrong without, too.
  static func check<Case: Sendable>(
    _ id: String, _ sentence: String, calling call: String, steps: Int = steps,
    mayGiveUp: Bool = false, on cases: @escaping @Sendable () -> [Case],
    showing history: @escaping @Sendable (Case) -> History,
    without: @escaping @Sendable (Case) -> (Int) -> Case? = { _ in { _ in nil } },
    _ judge: @escaping @Sendable (CheckRuns, State, Case) throws -> Void
  ) -> Check {
    let section = "chapter 6, step " + id.prefix(3)
    return Check(id, sentence, section: section, calling: call) { runs in
      let limits = Limits(steps: 1_000_000, trapsWhenEndless: true, watchdog: 5)
      try Simulation(schedule: .inOrder, limits: limits).run { _ in
        for next in cases() {
          do {
            try judge(runs, State(steps: steps), next)
          } catch is Undecided where !mayGiveUp {
            throw runs.broken(
              "It gave up on a history that takes few steps.", history(next),
              said: "Undecided, after \(steps) steps", right: "an answer, after far fewer")
          } catch is Undecided {
          } catch var finding as Finding {
            var (shown, index) = (next, 0)
            while let smaller = without(shown)(index) {
              await Task.yield()
              do {
                try judge(runs, State(steps: steps), smaller)
                index += 1
              } catch let other as Finding {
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
  static func check<Answer: Equatable & Sendable>(
    _ id: String, _ sentence: String, calling call: String, steps: Int = steps,
    mayGiveUp: Bool = false, asking question: @escaping @Sendable (History) -> String,
    says answer: @escaping @Sendable (State, History) throws -> Answer,
    is truth: @escaping @Sendable (History) -> Answer,
    in words: @escaping @Sendable (Answer) -> String = { "\($0)" },
    without: @escaping @Sendable (History) -> (Int) -> History? = { _ in { _ in nil } },
    on histories: @escaping @Sendable () -> [History]
  ) -> Check {
    check(
      id, sentence, calling: call, steps: steps, mayGiveUp: mayGiveUp, on: histories,
      showing: \.self, without: without
    ) { runs, judge, history in
      let (said, right) = (try answer(judge, history), truth(history))
      if said == right { return }
      throw runs.broken(
        "It was asked \(question(history)).", history, said: words(said), right: words(right))
    }
  }
}
