internal import Networking
internal import Platform
internal import Raft

/// A command that is in no log, and whose client waits to hear where the leader is.
struct RejectedCommand {
  let call: RedisCommand.Call
  /// When its client is told that there is no leader.
  let deadline: Int64
  /// Whether there was no leader at first.
  var hasWaited = false
}

extension RaftNode {
  /// The server that clients can turn to, if the report of this one is right about the leader.
  ///
  /// A server takes a leader that is gone for its leader until its election timer elapses. And a
  /// leader that no majority answers may not know that there is another one.
  func reachableLeader(in report: ServerReport) -> ServerID? {
    guard let leader = report.leader else { return nil }
    let isThere =
      leader == environment.settings.id ? !peers.hasLostQuorum : peers.isConnected(to: leader)
    return isThere ? leader : nil
  }

  /// Answers a command that is in no log, and so may be repeated at the leader.
  ///
  /// Where there is none, its client waits until one is elected. Most clients repeat a command a
  /// few times at once, and then give up: too soon for an election.
  func redirect(_ call: RedisCommand.Call) {
    guard rejectedCommands.count < environment.limits.maxPendingCommands else {
      return call.respond(.noLeader)
    }
    let deadline = MonotonicClock.nanoseconds + environment.limits.leaderWaitTimeout
    rejectedCommands.append(RejectedCommand(call: call, deadline: deadline))
    if !isPollingForLeader { pollForLeader() }
  }

  private func pollForLeader() {
    isPollingForLeader = true
    host.fetchReport { [self] report in
      let leader = reachableLeader(in: report) ?? blindRedirectTarget
      let waiting = rejectedCommands
      rejectedCommands = []
      for command in waiting {
        if let answer = response(to: command, leader: leader) {
          command.call.respond(answer)
        } else {
          rejectedCommands.append(command)
          rejectedCommands[rejectedCommands.count - 1].hasWaited = true
        }
      }
      isPollingForLeader = !rejectedCommands.isEmpty
      if isPollingForLeader { environment.loop.after(20_000_000) { self.pollForLeader() } }
    }
  }

  /// Where to send clients when this server has lost touch with the cluster: it's in a minority, or
  /// it was removed and nobody told it. Not every client tries another server by itself, but all
  /// of them follow redirects.
  ///
  /// Without a majority on any side, a client would be sent to and fro without end. So this happens
  /// only so many times a second.
  private var blindRedirectTarget: ServerID? {
    let now = MonotonicClock.nanoseconds
    let isLeftOut =
      host.supportsMembershipChanges && now - leaderSeenAt >= environment.limits.leaderWaitTimeout
    guard peers.hasLostQuorum || isLeftOut, let server = redirectCandidate else { return nil }
    if now - blindRedirects.since > 1_000_000_000 { blindRedirects = (now, 0) }
    blindRedirects.count += 1
    return blindRedirects.count > environment.limits.maxBlindRedirectsPerSecond ? nil : server
  }

  /// A server that may know a leader that this server does not know. Another one each second, as
  /// one may be down.
  var redirectCandidate: ServerID? {
    let all = peers.redirectCandidates.filter { environment.settings.clientAddress(of: $0) != nil }
    let second = Int(MonotonicClock.nanoseconds / 1_000_000_000)
    return all.isEmpty ? nil : all[second % all.count]
  }

  /// Nil where it is too early to say.
  private func response(to command: RejectedCommand, leader: ServerID?) -> RedisValue? {
    guard let leader else {
      let isLate = MonotonicClock.nanoseconds >= command.deadline
      return peers.hasLostQuorum || isLate ? .noLeader : nil
    }
    // Sent on to this server itself, the client would come back at once, and be refused for ever
    // where the server is wrong.
    guard leader != environment.settings.id || command.hasWaited else { return .noLeader }
    guard let address = environment.settings.clientAddress(of: leader) else {
      return .error(
        "CLUSTERDOWN \(leader) leads, but this server does not know its address for clients.")
    }
    let words = command.call.arguments
    return .error("MOVED \(HashSlot.slot(forKey: words.count > 1 ? words[1] : [])) \(address)")
  }
}

extension RedisValue {
  fileprivate static let noLeader = error(
    "CLUSTERDOWN No leader is known at the moment: try again soon.")
}
