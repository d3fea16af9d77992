@_documentation(visibility: internal)
extension Actor {
  /// Runs `body` atomically on this actor.
  ///
  /// The host calls a handler, collects its effects, and reads the report in a single call.
  /// That lets a check inspect the server after every handler without adding a suspension point.
  public func withIsolation<Result: Sendable>(
    _ body: @Sendable (isolated Self) throws -> Result
  ) rethrows -> Result {
    try body(self)
  }
}
