public import Testing

/// Waits until a condition holds, and fails the test if it doesn't within two minutes or more.
///
/// The limit only keeps a broken test from hanging. It counts attempts instead of reading a clock,
/// so it stretches on a busy machine.
nonisolated(nonsending) public func waitUntil(
  sourceLocation: SourceLocation = #_sourceLocation,
  _ condition: nonisolated(nonsending) () async throws -> Bool
) async throws {
  for _ in 0..<12_000 {
    if try await condition() { return }
    try await Task.sleep(for: .milliseconds(10))
  }
  let isMet = try await condition()
  try #require(isMet, "Timed out waiting for a condition.", sourceLocation: sourceLocation)
}
