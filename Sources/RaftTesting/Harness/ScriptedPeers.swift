internal import Contracts
internal import Grading
package import Raft
internal import Simulator
internal import Synchronization
internal import Tracing

/// A message that a scene's server sent, and what became of it.
package struct SentRPC<Message: Sendable>: Sendable {
  package let message: Message
  package let peer: ServerID
  package let time: Duration
  /// When its answer had come; nil while it is under way, or lost.
  package internal(set) var replyTime: Duration?
  /// Where the entries or the snapshot in it end, if the peer has said yes to them.
  package internal(set) var acknowledgedIndex: LogIndex?
  /// When the server cancelled the task that waited for the answer.
  var cancellationTime: Duration?
}

/// A server's peers, whose answers are settled beforehand, and a record of what it sent them.
package final class ScriptedPeers: Network {
  /// What comes back for a message, and when.
  package struct Reply: Sendable {
    fileprivate let delay: Duration
    /// Nil where the message or its reply is lost.
    fileprivate let makeReply: @Sendable (AnyMessage) -> AnyMessage?

    /// - Parameter reply: what comes back for a request of this type. None does for another type.
    package init<R: RaftRequest>(
      to type: R.Type = R.self, after delay: Duration, reply: @escaping @Sendable (R) -> R.Reply?
    ) {
      self.delay = delay
      self.makeReply = { ($0.base as? R).flatMap(reply).map(AnyMessage.init) }
    }

    package static func vote(
      granted isGranted: Bool, term: Term? = nil, after delay: Duration = .zero
    ) -> Reply {
      Reply(to: RequestVote.self, after: delay) {
        RequestVote.Reply(term: term ?? $0.term, voteGranted: isGranted)
      }
    }

    /// The reply to a leader's entries. A snapshot in their place is always taken.
    package static func heartbeat(
      success: Bool, term: Term? = nil, conflict: AppendEntries.Conflict? = nil,
      after delay: Duration = .zero
    ) -> Reply {
      Reply(delay: delay) { message in
        let own = term ?? message.term
        if message.base is InstallSnapshot { return AnyMessage(InstallSnapshot.Reply(term: own)) }
        // No peer refuses its leader a message that begins before the first entry: there all logs
        // agree. Such a reply is lost, so that a leader that goes back at each refusal comes to an
        // end.
        guard let request = message.base as? AppendEntries,
          success || term != nil || request.prevLogIndex > 0
        else { return nil }
        return AnyMessage(AppendEntries.Reply(term: own, success: success, conflict: conflict))
      }
    }

    package static func unreachable(after delay: Duration = .milliseconds(500)) -> Reply {
      Reply(to: RequestVote.self, after: delay) { _ in nil }
    }

    /// The same answer, after another time.
    func delayed(by delay: Duration) -> Reply { Reply(delay: delay, reply: makeReply) }

    private init(delay: Duration, reply: @escaping @Sendable (AnyMessage) -> AnyMessage?) {
      (self.delay, self.makeReply) = (delay, reply)
    }
  }

  package typealias Script = @Sendable (AnyMessage, ServerID) async -> Reply

  private let sender: ServerID
  private let simulation: Simulation
  private let script: Script
  private let log = Mutex<[SentRPC<AnyMessage>]>([])
  private let messageCount = Atomic(0)
  private let states = Mutex<[ServerID: Trace.State]>([:])

  init(of sender: ServerID, _ simulation: Simulation, _ script: @escaping Script) {
    self.sender = sender
    self.simulation = simulation
    self.script = script
  }

  /// What the server sent, in order.
  package var sentRPCs: [SentRPC<AnyMessage>] { log.withLock { $0 } }

  package func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    guard let request = request as? any RaftRequest else { throw Unreachable(peer) }
    let message = AnyMessage(request)
    let place = log.withLock {
      $0.append(SentRPC(message: message, peer: peer, time: simulation.now))
      return $0.count - 1
    }
    simulation.record("\(sender)", "sends \(peer) \(message.shortDescription)")
    let number = recordSent(message, by: sender, to: peer)
    let answer = await script(message, peer)
    guard let reply = answer.makeReply(message) else {
      simulation.recordEvent(.lost(number, from: sender, to: peer, .cut))
      // As the contract says, `send` throws once a deadline has passed, and not at once: a server
      // that asks again and again is no endless loop.
      try await wait(max(answer.delay, .milliseconds(10)), for: place)
      simulation.recordEvent(Trace.Event(.unreachable, sender, peer: peer, number: number))
      simulation.record("\(peer)", "is out of reach")
      throw Unreachable(peer)
    }
    simulation.recordEvent(Trace.Event(.delivered, peer, peer: sender, number: number))
    let back = recordSent(reply, by: peer, to: sender, answering: number)
    try await wait(answer.delay, for: place)
    log.withLock {
      $0[place].replyTime = simulation.now
      if (reply.base as? AppendEntries.Reply)?.success == true {
        $0[place].acknowledgedIndex = (request as? AppendEntries)?.lastIndex
      } else if reply.term == request.term {
        $0[place].acknowledgedIndex = (request as? InstallSnapshot)?.lastIncludedIndex
      }
    }
    let age = ResultFormatter.describe(simulation.now - log.withLock { $0[place].time })
    simulation.record(
      "\(sender)", "gets \(reply.shortDescription) from \(peer), for a message \(age) old")
    simulation.recordEvent(Trace.Event(.delivered, sender, peer: peer, number: back))
    guard let value = reply.base as? R.Reply else { throw Unreachable(peer) }
    return value
  }

  /// Waits for the answer to the message at this place of the log.
  private func wait(_ delay: Duration, for place: Int) async throws {
    guard delay > .zero else { return }
    do {
      try await simulation.clock.sleep(for: delay)
    } catch {
      // The run is over, and the server did not cancel this. If it sends again after every failure,
      // it would now do so for ever: so this call never returns.
      guard Task.isCancelled else {
        return await withUnsafeContinuation { (_: UnsafeContinuation<Void, Never>) in }
      }
      log.withLock { $0[place].cancellationTime = simulation.now }
      throw error
    }
  }
}

/// Follows a scene for its picture. During a conversation, looking at the server would change when
/// its tasks take turns. So the picture goes by the messages, and by the reports that are read
/// whenever a check calls a rule.
extension ScriptedPeers {
  /// Adds an event that shows the server as it is now.
  func record(_ event: Trace.Event, of id: ServerID) {
    states.withLock { $0[id] = event.after ?? event.before }
    simulation.recordEvent(event)
  }

  /// - Returns: the message's number.
  func recordSent(
    _ message: AnyMessage, by sender: ServerID, to receiver: ServerID, answering: Int? = nil
  ) -> Int {
    if let before = states.withLock({ $0[sender] }) {
      var after = before
      after.term = max(before.term, message.term)
      if message.base is RequestVote { after.role = .candidate }
      if message.base is AppendEntries { after.role = .leader }
      if after != before {
        record(
          Trace.Event(.changed, sender) { ($0.before, $0.after) = (before, after) }, of: sender)
      }
    }
    let number = messageCount.add(1, ordering: .relaxed).newValue
    simulation.recordEvent(.sent(message, number, from: sender, to: receiver, answering: answering))
    return number
  }
}
