internal import Contracts
internal import Lab
internal import Raft
internal import Simulator
internal import Synchronization

/// Follows a scene for a picture: the server's messages, and what the server reported.
///
/// During a conversation, looking at the server would change when its tasks take turns. So the
/// picture goes by the messages, and by the reports that are read whenever a check calls a rule.
final class SceneRecorder: Sendable {
  private let simulation: Simulation
  private let messages = Atomic(0)
  private let states = Mutex<[ServerID: Trace.State]>([:])

  init(_ simulation: Simulation) { self.simulation = simulation }

  /// Adds an event that shows the server as it is now.
  func add(_ event: Trace.Event, of id: ServerID) {
    states.withLock { $0[id] = event.after ?? event.before }
    simulation.note(event)
  }

  /// - Returns: the message's number.
  func sent(
    _ message: AnyMessage, by sender: ServerID, to receiver: ServerID, answering: Int? = nil
  ) -> Int {
    if let before = states.withLock({ $0[sender] }) {
      var after = before
      after.term = max(before.term, message.term)
      if message.base is RequestVote { after.role = .candidate }
      if message.base is AppendEntries { after.role = .leader }
      if after != before {
        add(Trace.Event(.changed, sender) { ($0.before, $0.after) = (before, after) }, of: sender)
      }
    }
    let number = messages.add(1, ordering: .relaxed).newValue
    simulation.note(.sent(message, number, from: sender, to: receiver, answering: answering))
    return number
  }
}
