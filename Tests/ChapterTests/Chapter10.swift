import Testing

/// `swift test --filter Chapter10` tells you where you stand in Chapters/10-Membership/State.swift.
@Suite(.serialized, .enabled(if: isWanted(10), "Chapter 10 was not asked for.")) struct Chapter10 {
  @Test func `10.1 Which servers there are`() async throws { try await grade("10.1") }
  @Test func `10.2 A majority`() async throws { try await grade("10.2") }
  @Test func `10.3 One server at a time`() async throws { try await grade("10.3") }
  @Test func `10.4 A newcomer`() async throws { try await grade("10.4") }
  @Test func `10.5 In or out`() async throws { try await grade("10.5") }
  @Test func `10.6 Only a question`() async throws { try await grade("10.6") }
  @Test func `10.7 Asking first`() async throws { try await grade("10.7") }
  @Test func `10.8 When the timer elapses`() async throws { try await grade("10.8") }
  @Test func `10.9 The cluster`() async throws { try await grade("10.9") }
  @Test func `10.10 All at once`() async throws { try await grade("10.10") }
  @Test func `10.11 Reads in a changing cluster`() async throws { try await grade("10.11") }
}
