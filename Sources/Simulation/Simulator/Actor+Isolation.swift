internal import Platform

extension Actor {
  /// Whether the calling code is running on this actor, or nil if the runtime can't determine that.
  ///
  /// The simulator has only one thread, so code behaves the same there whether or not it's running
  /// on an actor. Use this property to detect code that would race on real threads.
  public nonisolated var isCurrentExecutor: Bool? {
    typealias Query = @convention(thin) (UnownedSerialExecutor, _ flags: UInt64) -> Bool
    guard let symbol = RuntimeSymbol.address(of: "swift_task_isCurrentExecutorWithFlags")
    else { return nil }
    // Pass no flags. With flag 8, the runtime would trap instead of returning false.
    return unsafeBitCast(symbol, to: Query.self)(unownedExecutor, 0)
  }
}
