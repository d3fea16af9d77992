internal import Networking

/// A stream of server-sent events to one client (HTML Standard, 9.2).
///
/// Use only on the event loop's thread.
package final class EventStream: @unchecked Sendable {
  /// Called when the client disconnects.
  package var onEnd: (() -> Void)?
  private let loop: EventLoop? = EventLoop.current
  private let initialEvent: String
  private var deliver: (([UInt8]) -> Void)?

  package init(initialEvent: String) { self.initialEvent = initialEvent }

  /// Sends a single line as an event, or drops it if the client isn't listening.
  package func send(_ data: String) {
    loop?.assertInLoop()
    deliver?(Array("data: \(data)\n\n".utf8))
  }

  func begin(_ deliver: @escaping ([UInt8]) -> Void) {
    self.deliver = deliver
    send(initialEvent)
  }

  func end() {
    deliver = nil
    onEnd.take()?()
  }
}
