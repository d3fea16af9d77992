package import Contracts
package import Tracing

/// What the runner asks of a chapter: to judge a `State`, and to show it at work.
///
/// A chapter implements only the parts that it has.
package protocol ChapterGrader {
  /// The checks of one step, in the order in which they are made.
  ///
  /// - Parameter runs: how many more clusters the last step plays than it always does.
  static func checks(for step: String, extraRuns: Int) -> [Check]

  /// A run for `simulate`; nil where there is none with these options.
  static func simulate(_ options: RunOptions) throws -> RunOutput?

  /// A run for `explore`.
  static func explore(_ options: RunOptions) throws -> RunOutput?

  /// Does work of a known size, so that it can be measured.
  static func benchmark(_ options: RunOptions) throws -> RunOutput?

  /// What the learner's judge says of a history; nil where the chapter has none.
  static func checkLinearizability(_ history: ClientHistory, width: Int) throws -> [String]?

  /// Searches clusters and reports its progress with `tell`; false where something is wrong there.
  ///
  /// - Parameter clock: nanoseconds that never go back.
  static func modelCheck(
    _ options: RunOptions, clock: @escaping @Sendable () -> Int64, report: (String) -> Void
  ) throws -> Bool?
}

extension ChapterGrader {
  package static func simulate(_ options: RunOptions) throws -> RunOutput? { nil }
  package static func explore(_ options: RunOptions) throws -> RunOutput? { nil }
  package static func benchmark(_ options: RunOptions) throws -> RunOutput? { nil }
  package static func checkLinearizability(_ history: ClientHistory, width: Int) throws -> [String]?
  { nil }
  package static func modelCheck(
    _ options: RunOptions, clock: @escaping @Sendable () -> Int64, report: (String) -> Void
  ) throws -> Bool? { nil }
}

/// What a run is shown as.
package enum RunOutput: Sendable {
  case lines([String])
  /// Lines, and in files besides: the run itself, and what its clients were answered.
  case cluster([String], Trace, ClientHistory)
  /// Lines, and a history of clients for a page.
  case history([String], [ClientOperation])
  /// In files alone.
  case trace(Trace)
}

/// The options of a run, by name and without hyphens.
package struct RunOptions: Sendable {
  private let values: [String: String]

  package init(_ values: [String: String]) { self.values = values }

  package subscript(name: String) -> String? { values[name] }

  /// The whole number called `name`, or else `standard`.
  package func number<Number: LosslessStringConvertible>(
    _ name: String, default standard: Number
  ) -> Number {
    values[name].flatMap(Number.init) ?? standard
  }

  /// How many columns a line may have.
  package var width: Int { number("width", default: 100) }
}
