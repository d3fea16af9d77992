/// Searches every start of a chapter, for `search`.
public struct SearchStory: Sendable {
  /// Steps from a start; nil for as many as there is time for.
  public let depth: Int?
  /// Seconds, shared out between the starts.
  public let seconds: Double
  public let width: Int
  /// Seconds on a clock that never goes back.
  package let clock: @Sendable () -> Double

  public init(
    depth: Int?, seconds: Double, width: Int, clock: @escaping @Sendable () -> Double
  ) {
    self.depth = depth
    self.seconds = seconds
    self.width = width
    self.clock = clock
  }
}
