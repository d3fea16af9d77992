package import Contracts

/// What the runner asks of a chapter: to judge a `State`, and to show it at work.
///
/// A chapter implements only the parts that it has.
package protocol ChapterGrader {
  /// The checks of one step, in the order in which they are made.
  ///
  /// - Parameter runs: how many more clusters the last step plays than it always does.
  static func checks(on step: String, runs: Int) -> [Check]

  /// A run for `simulate`; nil where there is none with these options.
  static func simulate(_ options: RunOptions) throws -> ShownRun?

  /// A run for `explore`.
  static func explore(_ options: RunOptions) throws -> ShownRun?

  /// Does work of a known size, so that it can be measured.
  static func pace(_ options: RunOptions) throws -> ShownRun?

  /// What the learner's judge says of a history; nil where the chapter has none.
  static func judge(_ history: ClientHistory, width: Int) throws -> [String]?

  /// Searches clusters and reports its progress with `tell`; false where something is wrong there.
  ///
  /// - Parameter clock: nanoseconds that never go back.
  static func search(
    _ options: RunOptions, clock: @escaping @Sendable () -> Int64, tell: (String) -> Void
  ) throws -> Bool?
}

extension ChapterGrader {
  package static func simulate(_ options: RunOptions) throws -> ShownRun? { nil }
  package static func explore(_ options: RunOptions) throws -> ShownRun? { nil }
  package static func pace(_ options: RunOptions) throws -> ShownRun? { nil }
  package static func judge(_ history: ClientHistory, width: Int) throws -> [String]? { nil }
  package static func search(
    _ options: RunOptions, clock: @escaping @Sendable () -> Int64, tell: (String) -> Void
  ) throws -> Bool? { nil }
}

/// What a run is shown as.
package enum ShownRun: Sendable {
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
    _ name: String, or standard: Number
  ) -> Number {
    values[name].flatMap(Number.init) ?? standard
  }

  /// How many columns a line may have.
  package var width: Int { number("width", or: 100) }
}
