import Foundation
public import Testing

/// Chooses between all of a slow test's cases and a sample of them.
public enum Sweep {
  /// Whether `EXHAUSTIVE=1` is set, as it is in `.ci/release`.
  public static let isExhaustive: Bool = ProcessInfo.processInfo.environment["EXHAUSTIVE"] == "1"

  /// Returns every case in an exhaustive run, and otherwise the first and the last.
  public static func cases<Case>(_ all: [Case]) -> [Case] {
    isExhaustive ? all : Array(all.prefix(1) + all.dropFirst().suffix(1))
  }
}

extension Trait where Self == ConditionTrait {
  /// For a slow test that has no smaller sample. `.ci/release` runs it.
  public static var exhaustiveOnly: Self {
    .enabled(if: Sweep.isExhaustive, "This test is slow. Set EXHAUSTIVE=1 to run it.")
  }
}
