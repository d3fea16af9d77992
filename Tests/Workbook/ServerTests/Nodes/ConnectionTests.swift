import Foundation
import Platform
import Testing

@testable import Networking

@Suite(.concurrent) struct ConnectionTests {
  /// Returns a connection that has a byte waiting, and the descriptor of its other end.
  private func connectionWithInput(on loop: EventLoop) throws -> (Connection, peer: Int32) {
    var ends: [Int32] = [0, 0]
    try #require(socketpair(AF_UNIX, Socket.streamType, 0, &ends) == 0)
    try #require(write(ends[1], "x", 1) == 1)
    return (Connection(acceptedDescriptor: ends[0], loop: loop), ends[1])
  }

  @Test func `a connection survives being paused just as its input arrives`() throws {
    let loop: EventLoop = try EventLoop()
    let (first, firstPeer): (Connection, Int32) = try connectionWithInput(on: loop)
    let (second, secondPeer): (Connection, Int32) = try connectionWithInput(on: loop)
    defer { for peer in [firstPeer, secondPeer] { close(peer) } }
    var events: [String] = []
    func record(_ event: String) {
      events.append(event)
      if events.count == 2 { loop.stop() }
    }
    // One call to `poll` reports both, so whichever reads first pauses one that's already ready.
    for (connection, other) in [(first, second), (second, first)] {
      connection.onBytes = { _ in
        other.isReading = false
        loop.atEndOfTurn { other.isReading = true }
        record("input")
      }
      connection.onEnd = { _ in record("end") }
    }
    loop.run()
    #expect(events == ["input", "input"])
  }
}
