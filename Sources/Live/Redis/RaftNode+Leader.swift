internal import Platform
internal import Raft

/// A command that is in no log, and whose client waits to hear where the leader is.
struct RefusedCommand {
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
  func leader(in report: ServerReport) -> ServerID? {
    guard let leader = report.leader else { return nil }
    let isThere = leader == world.settings.id ? !peers.isAlone : peers.isConnected(to: leader)
    return isThere ? leader : nil
  }

  /// Answers a command that is in no log, and so may be repeated at the leader.
  ///
  /// Where there is none, its client waits until one is elected. Most clients repeat a command a
  /// few times at once, and then give up: too soon for an election.
  func refuse(_ call: RedisCommand.Call) {
    guard refused.count < world.limits.commands else { return call.answer(.leaderless) }
    let deadline = MonotonicClock.nanoseconds + world.limits.election
    refused.append(RefusedCommand(call: call, deadline: deadline))
    if !isLookingForLeader { lookForLeader() }
  }

  private func lookForLeader() {
    isLookingForLeader = true
    host.look { [self] report in
      let leader = leader(in: report) ?? otherSide
      let waiting = refused
      refused = []
      for command in waiting {
        if let answer = answer(to: command, leader) {
          command.call.answer(answer)
        } else {
          refused.append(command)
          refused[refused.count - 1].hasWaited = true
        }
      }
      isLookingForLeader = !refused.isEmpty
      if isLookingForLeader { world.loop.after(20_000_000) { self.lookForLeader() } }
    }
  }

  /// Where to send clients when this server has lost touch with the cluster: it's in a minority, or
  /// it was removed and nobody told it. Not every client tries another server by itself, but all
  /// of them follow redirects.
  ///
  /// Without a majority on any side, a client would be sent to and fro without end. So this happens
  /// only so many times a second.
  private var otherSide: ServerID? {
    let now = MonotonicClock.nanoseconds
    let isLeftOut = host.changesServers && now - leaderSeenAt >= world.limits.election
    guard peers.isAlone || isLeftOut, let server = informant else { return nil }
    if now - guesses.since > 1_000_000_000 { guesses = (now, 0) }
    guesses.count += 1
    return guesses.count > world.limits.guesses ? nil : server
  }

  /// A server that may know a leader that this server does not know. Another one each second, as
  /// one may be down.
  var informant: ServerID? {
    let all = peers.informants.filter { world.settings.clientAddress(of: $0) != nil }
    let second = Int(MonotonicClock.nanoseconds / 1_000_000_000)
    return all.isEmpty ? nil : all[second % all.count]
  }

  /// Nil where it is too early to say.
  private func answer(to command: RefusedCommand, _ leader: ServerID?) -> RedisValue? {
    guard let leader else {
      let isLate = MonotonicClock.nanoseconds >= command.deadline
      return peers.isAlone || isLate ? .leaderless : nil
    }
    // Sent on to this server itself, the client would come back at once, and be refused for ever
    // where the server is wrong.
    guard leader != world.settings.id || command.hasWaited else { return .leaderless }
    guard let address = world.settings.clientAddress(of: leader) else {
      return .error(
        "CLUSTERDOWN \(leader) leads, but this server does not know its address for clients.")
    }
    let words = command.call.words
    return .error("MOVED \(HashSlot.number(of: words.count > 1 ? words[1] : [])) \(address)")
  }
}

extension RedisValue {
  fileprivate static let leaderless = error(
    "CLUSTERDOWN No leader is known at the moment: try again soon.")
}
