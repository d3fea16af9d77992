internal import Synchronization

/// Stops a client's later commands from reaching the server once it has refused one.
///
/// The host raises and tests it on the server's actor. By the time the event loop learns of a
/// refusal, the server could already have won an election and accepted the next command.
final class CommandBarrier: Sendable {
  private let flag: Atomic<Bool> = Atomic(false)

  var isRaised: Bool { flag.load(ordering: .relaxed) }

  func raise() { flag.store(true, ordering: .relaxed) }
}
