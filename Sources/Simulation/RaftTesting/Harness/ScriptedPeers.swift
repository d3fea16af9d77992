internal import Contracts
internal import Grading
package import Raft
package import Simulator
internal import Synchronization
internal import Tracing

/// An RPC that the server under test sent, and its outcome.
package struct SentRPC<Message: Sendable>: Sendable {
  package let message: Message
  package let peer: ServerID
  package let time: Duration
  /// When the reply arrived, or nil if it's in flight or lost.
  package internal(set) var replyTime: Duration?
  /// The last index in the request's entries or snapshot, if the peer acknowledged it.
  package internal(set) var acknowledgedIndex: LogIndex?
  /// When the server canceled the task that was waiting for the reply.
  package var cancellationTime: Duration?
  /// When `send` threw because the request or its reply was lost.
  package internal(set) var timeoutTime: Duration?
  /// The peer's reply, which may still be on its way, or nil if it's lost.
  var scriptedReply: AnyMessage?

  package var isInFlight: Bool { replyTime == nil && cancellationTime == nil && timeoutTime == nil }
}

/// A network that records every RPC and replies according to a script.
package final class ScriptedPeers: Network {
  package struct Reply: Sendable {
    fileprivate let delay: Duration
    /// Returns nil if the request or its reply is lost.
    fileprivate let makeReply: @Sendable (AnyMessage) -> AnyMessage?

    /// - Parameter reply: Builds the reply to a request of this type. Other types get no reply.
    package init<R: RaftRequest>(
      requestType type: R.Type = R.self, after delay: Duration,
      reply: @escaping @Sendable (R) -> R.Reply?
    ) {
      self.init(delay: delay) { ($0.base as? R).flatMap(reply).map(AnyMessage.init) }
    }

    package static func vote(
      granted isGranted: Bool, term: Term? = nil, after delay: Duration = .zero
    ) -> Reply {
      Reply(requestType: RequestVote.self, after: delay) {
        RequestVote.Reply(term: term ?? $0.term, voteGranted: isGranted)
      }
    }

    /// Returns a reply to AppendEntries. If the request is InstallSnapshot, the peer accepts it.
    package static func heartbeat(
      success: Bool, term: Term? = nil, conflict: AppendEntries.ConflictHint? = nil,
      after delay: Duration = .zero
    ) -> Reply {
      Reply(delay: delay) { message in
        let replyTerm = term ?? message.term
        if message.base is InstallSnapshot {
          return AnyMessage(InstallSnapshot.Reply(term: replyTerm))
        }
        // All logs match at prevLogIndex 0, so a real follower never rejects its leader there. Drop
        // the rejection, because a leader that retries after each one would loop forever.
        guard let request = message.base as? AppendEntries,
          success || term != nil || request.prevLogIndex > 0
        else { return nil }
        return AnyMessage(
          AppendEntries.Reply(term: replyTerm, success: success, conflict: conflict))
      }
    }

    /// Returns the reply of a peer that grants any vote or pre-vote, and accepts any entries.
    package static func agreeing(with message: AnyMessage, after delay: Duration) -> Reply {
      switch message.base {
      case is RequestVote: .vote(granted: true, after: delay)
      case is PreVote:
        Reply(requestType: PreVote.self, after: delay) {
          PreVote.Reply(term: $0.term, voteGranted: true)
        }
      case is ReadIndex:
        Reply(requestType: ReadIndex.self, after: delay) {
          ReadIndex.Reply(term: $0.term, index: nil)
        }
      default: .heartbeat(success: true, after: delay)
      }
    }

    package static func unreachable(after delay: Duration = .milliseconds(500)) -> Reply {
      Reply(requestType: RequestVote.self, after: delay) { _ in nil }
    }

    package func withDelay(_ delay: Duration) -> Reply { Reply(delay: delay, reply: makeReply) }

    private init(delay: Duration, reply: @escaping @Sendable (AnyMessage) -> AnyMessage?) {
      (self.delay, self.makeReply) = (delay, reply)
    }
  }

  package typealias Script = @Sendable (AnyMessage, ServerID) async -> Reply

  private let sender: ServerID
  private let simulation: Simulation
  private let script: SharedVariable<Script>
  /// Whether the server has a log, so that the trace should show the requests' log fields.
  let hasLog: Bool
  private let rpcLog = Mutex<[SentRPC<AnyMessage>]>([])
  private let messageCount = Atomic(0)
  private let states = Mutex<[ServerID: Trace.State]>([:])

  package init(
    sender: ServerID, _ simulation: Simulation, hasLog: Bool = true, _ script: @escaping Script
  ) {
    self.hasLog = hasLog
    self.sender = sender
    self.simulation = simulation
    self.script = SharedVariable(script)
  }

  /// The server's RPCs, in the order they were sent.
  package var sentRPCs: [SentRPC<AnyMessage>] { rpcLog.withLock { $0 } }

  /// Changes how the peers reply to the requests that are sent from now on.
  package func replaceScript(with script: @escaping Script) { self.script.value = script }

  package func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    try Task.checkCancellation()
    guard let request = request as? any RaftRequest else { throw RPCTimeout(peer) }
    let message = AnyMessage(request)
    let index = rpcLog.withLock {
      $0.append(SentRPC(message: message, peer: peer, time: simulation.now))
      return $0.count - 1
    }
    simulation.record("\(sender)", "sends \(message.description(hasLog: hasLog)) to \(peer)")
    let number = recordSent(message, from: sender, to: peer)
    let scripted = await script.value(message, peer)
    guard let reply = scripted.makeReply(message) else {
      simulation.recordEvent(.lost(number, from: sender, to: peer, .cut))
      // `send` must throw only after a timeout. Otherwise, an immediate retry would busy-loop.
      try await wait(max(scripted.delay, .milliseconds(10)), rpcIndex: index)
      rpcLog.withLock { $0[index].timeoutTime = simulation.now }
      simulation.recordEvent(Trace.Event(.unreachable, sender, peer: peer, number: number))
      simulation.record("\(peer)", "is unreachable")
      throw RPCTimeout(peer)
    }
    rpcLog.withLock { $0[index].scriptedReply = reply }
    simulation.recordEvent(Trace.Event(.delivered, peer, peer: sender, number: number))
    let replyNumber = recordSent(reply, from: peer, to: sender, inReplyTo: number)
    try await wait(scripted.delay, rpcIndex: index)
    rpcLog.withLock {
      $0[index].replyTime = simulation.now
      if (reply.base as? AppendEntries.Reply)?.success == true {
        $0[index].acknowledgedIndex = (request as? AppendEntries)?.lastIndex
      } else if reply.term == request.term {
        $0[index].acknowledgedIndex = (request as? InstallSnapshot)?.lastIncludedIndex
      }
    }
    let age = ResultFormatter.describeRounded(
      simulation.now - rpcLog.withLock { $0[index].time })
    simulation.record(
      "\(sender)", "receives \(reply.shortDescription) from \(peer), \(age) after the request")
    simulation.recordEvent(Trace.Event(.delivered, sender, peer: peer, number: replyNumber))
    guard let value = reply.base as? R.Reply else { throw RPCTimeout(peer) }
    return value
  }

  private func wait(_ delay: Duration, rpcIndex index: Int) async throws {
    guard delay > .zero else { return }
    do {
      try await simulation.clock.sleep(for: delay)
    } catch {
      // If the server didn't cancel the task, the run is over. Suspend forever instead of throwing,
      // because a server that retries after every failure would never stop.
      guard Task.isCancelled else {
        return await withUnsafeContinuation { (_: UnsafeContinuation<Void, Never>) in }
      }
      rpcLog.withLock { $0[index].cancellationTime = simulation.now }
      throw error
    }
  }
}

// Reading the server's state during an RPC would change how its tasks interleave. Instead, the
// trace infers the state from the messages, and reads `report` only around each handler call.
extension ScriptedPeers {
  /// Adds an event that includes the server's current state.
  func record(_ event: Trace.Event, for id: ServerID) {
    states.withLock { $0[id] = event.after ?? event.before }
    simulation.recordEvent(event)
  }

  /// Adds a sent message to the trace, and returns its number.
  func recordSent(
    _ message: AnyMessage, from sender: ServerID, to receiver: ServerID, inReplyTo: Int? = nil
  ) -> Int {
    if let before = states.withLock({ $0[sender] }) {
      var after = before
      after.term = max(before.term, message.term)
      if message.base is RequestVote { after.role = .candidate }
      if message.base is AppendEntries { after.role = .leader }
      if after != before {
        record(
          Trace.Event(.changed, sender) { ($0.before, $0.after) = (before, after) }, for: sender)
      }
    }
    let number = messageCount.add(1, ordering: .relaxed).newValue
    simulation.recordEvent(.sent(message, number, from: sender, to: receiver, inReplyTo: inReplyTo))
    return number
  }
}
