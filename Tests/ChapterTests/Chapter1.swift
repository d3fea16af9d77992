import Testing

/// Grades Chapters/01-Tasks/State.swift. Run it with `CHAPTER=1 swift test`.
@Suite(.serialized) struct Chapter1 {
  @Test func `1.1 Sequential awaits`() async throws { try await grade("1.1") }
  @Test func `1.2 Concurrent reads`() async throws { try await grade("1.2") }
  @Test func `1.3 Task groups`() async throws { try await grade("1.3") }
  @Test func `1.4 Wrapping blocking calls`() async throws { try await grade("1.4") }
  @Test func `1.5 Yielding`() async throws { try await grade("1.5") }
  @Test func `1.6 Continuations`() async throws { try await grade("1.6") }
  @Test func `1.7 Async streams`() async throws { try await grade("1.7") }
  @Test func `1.8 Timeouts`() async throws { try await grade("1.8") }
  @Test func `1.9 A restartable timer`() async throws { try await grade("1.9") }
  @Test func `1.10 Amdahl's law`() async throws { try await grade("1.10") }
}
