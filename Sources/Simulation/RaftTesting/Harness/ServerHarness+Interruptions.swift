internal import Contracts
internal import Grading
package import Raft
internal import Simulator

/// When a request arrives, relative to the work that the server has in progress.
package enum Interruption: String, CaseIterable, Sendable {
  /// It races with whichever task wakes next, usually for a reply or a timeout.
  case atWakeup = "just as one of its tasks wakes up"
  case atHeartbeat = "just as its heartbeat timer fires"
  /// No task runs in between, so any that the replies start or wake find a different server.
  case behindReplies = "right behind the replies that were on their way"
}

extension ServerHarness {
  /// Delivers requests, such as a rival's, at a moment when the server's tasks may not expect them.
  package func interrupt(with requests: [AnyMessage], _ interruption: Interruption) async {
    switch interruption {
    case .atWakeup:
      await simulation.waitUntilIdle()
      await wait(until: min(simulation.nextActivityTime(), simulation.now + .milliseconds(20)))
    case .atHeartbeat: fireHeartbeatTimer()
    case .behindReplies:
      return await deliver(requests) { deliverPendingReplies(to: $0) }
    }
    // The server's tasks may need several jobs to reach the point where they're vulnerable.
    for _ in 0..<simulation.randomInt(below: 3) { await simulation.spawn {}.value }
    await deliver(requests) { _ in }
  }

  /// Calls `handler` and then delivers `requests`, without letting any task run in between.
  package func deliver(
    _ requests: [AnyMessage], behind handler: @Sendable (isolated State) -> Void
  ) async {
    await invoke(handler: "several messages in a row") { server in
      handler(server)
      for request in requests { _ = deliver(request, to: server) }
    }
  }

  /// Passes a request to its handler, and records any change of role.
  func deliver(_ request: AnyMessage, to server: isolated State) -> AnyMessage? {
    let before: ServerReport = server.report
    noteRole(in: before)
    let reply: AnyMessage? = server.deliver(request)
    // A request that deposes the server can also advance its commitIndex.
    noteRole(in: server.report, commitIndexAsLeader: before.commitIndex)
    return reply
  }

  /// Passes every reply that's on its way to its handler. The original arrives as a duplicate.
  private func deliverPendingReplies(to server: isolated State) {
    for rpc in network.sentRPCs where rpc.isInFlight {
      guard let reply = rpc.scriptedReply else { continue }
      server.deliver(reply, from: rpc.peer, to: rpc.message)
      noteRole(in: server.report)
    }
  }
}
