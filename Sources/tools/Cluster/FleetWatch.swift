internal import Commands
internal import Foundation
internal import Lab
internal import Platform
internal import Synchronization

/// What is to be seen of all servers, and what they have sent since the last time.
struct FleetLook: Sendable {
  var servers: [ServerLook]
  /// The last ones, where there were many.
  var messages: [NodeStatus.Message] = []

  static let mostOfMessages = 64
}

/// Looks at every server again and again, and calls `tell` when there is something new to see.
final class FleetWatch: Sendable {
  private struct Seen {
    var look: FleetLook
    var hasNews = false
    /// When `tell` was called last, in nanoseconds.
    var toldAt = Int64.min
  }

  private let fleet: Fleet
  private let seen: Mutex<Seen>
  private let isOver = Atomic(false)
  private let pause: @Sendable () -> TimeInterval
  private let tell: @Sendable (FleetLook) -> Void

  /// - Parameters:
  ///   - pause: how long to wait between two looks at a server, and between two calls of `tell`, in
  ///     seconds.
  ///   - tell: called with changes, one after another.
  init(
    _ fleet: Fleet, pause: @escaping @Sendable () -> TimeInterval,
    tell: @escaping @Sendable (FleetLook) -> Void
  ) {
    self.fleet = fleet
    self.pause = pause
    self.tell = tell
    let looks = fleet.servers.map { ServerLook(ServerView(server: $0, state: "starting")) }
    seen = Mutex(Seen(look: FleetLook(servers: looks)))
  }

  /// What was seen last.
  var looks: [ServerLook] { seen.withLock { $0.look.servers } }

  /// Begins to look. Each server has a thread of its own: one that is slow to answer does not keep
  /// the others waiting.
  func start() { look(at: fleet.servers) }

  private func look(at servers: some Sequence<Int>) {
    for server in servers {
      Thread {
        let client = NodeClient()
        var place: Int?
        while !self.isOver.load(ordering: .relaxed) {
          // The first one's thread looks whether others have come.
          if server == 1 { self.look(at: self.newcomers()) }
          let (look, status) = self.fleet.look(at: server, by: client, since: place)
          place = status?.sent ?? place
          self.note(look, status?.messages ?? [])
          Thread.sleep(forTimeInterval: self.pause())
        }
      }.start()
    }
  }

  /// The servers that have come since the last time.
  private func newcomers() -> [Int] {
    let present = fleet.servers
    return seen.withLock { seen in
      let new = present.dropFirst(seen.look.servers.count)
      seen.look.servers += new.map { ServerLook(ServerView(server: $0, state: "starting")) }
      return Array(new)
    }
  }

  func end() { isOver.store(true, ordering: .relaxed) }

  /// Notes what was seen of a server. If that comes too soon after the last call of `tell`, the
  /// next look at any server reports it.
  private func note(_ look: ServerLook, _ messages: [NodeStatus.Message]) {
    let now = MonotonicClock.nanoseconds
    let pause = Int64(pause() * 1e9)
    seen.withLock { seen in
      if seen.look.servers[look.view.server - 1] != look || !messages.isEmpty {
        seen.look.servers[look.view.server - 1] = look
        seen.look.messages = (seen.look.messages + messages).suffix(FleetLook.mostOfMessages)
        seen.hasNews = true
      }
      guard seen.hasNews, now >= seen.toldAt &+ pause, !isOver.load(ordering: .relaxed) else {
        return
      }
      tell(seen.look)
      (seen.hasNews, seen.toldAt, seen.look.messages) = (false, now, [])
    }
  }
}

extension Fleet {
  /// What is to be seen of a server at a glance.
  func view(of server: Int) -> ServerView { look(at: server, by: NodeClient()).0.view }

  /// One look at a server, and what it reported.
  ///
  /// - Parameter since: the place of the last of its messages that is known already.
  func look(
    at server: Int, by client: NodeClient, since place: Int? = nil
  ) -> (ServerLook, NodeStatus?) {
    let ways = ways.withLock { $0 }
    let (cut, slow) = (ways.cuts[server] ?? [], ways.delays[server] ?? 0)
    func without(_ state: String) -> (ServerLook, NodeStatus?) {
      (ServerLook(ServerView(server: server, state: state), cut: cut, slow: slow), nil)
    }
    switch condition(of: server) {
    case .killed: return without(isRemoved(server) ? "removed" : "killed")
    case .paused: return without("paused")
    case .ended: return without("ended")
    case .starting: return without("starting")
    case .running:
      let query = "?entries=\(ServerLook.mostOfEntries)" + (place.map { "&since=\($0)" } ?? "")
      if let status = NodeStatus.ask(port: clientPorts[server - 1], by: client, query: query) {
        return (ServerLook(ServerView(status), status, cut: cut, slow: slow), status)
      }
      // It may have been killed between the two looks.
      return condition(of: server) == .running
        ? without("silent") : look(at: server, by: client, since: place)
    }
  }

  func status(of server: Int) -> NodeStatus? {
    guard condition(of: server) == .running else { return nil }
    return NodeStatus.ask(port: clientPorts[server - 1])
  }

  /// What each server reports that runs and answers.
  var statuses: [NodeStatus] { running.compactMap { status(of: $0) } }

  /// The server that leads, and that a majority knows and can reach, itself included.
  var leader: NodeStatus? {
    let statuses = statuses
    let cuts = ways.withLock { $0.cuts }
    return statuses.filter(\.isLeader).first { leading in
      // Servers of chapter 3 do not report the leader, but all report their vote.
      let known = statuses.count {
        $0.term == leading.term && ($0.leader ?? $0.votedFor) == leading.server
          && leading.servers?.contains($0.server) != false
          && cuts[leading.server]?.contains($0.server) != true
      }
      return 2 * known > leading.servers?.count ?? plan.servers
    }
  }

  /// Waits for a leader that a majority knows; not where so many are down that there can be none.
  func leader(within limit: Duration) async throws -> NodeStatus? {
    let deadline = ContinuousClock.now + limit
    repeat {
      if let leader { return leader }
      if 2 * running.count <= present.count { return nil }
      try await Task.sleep(for: .milliseconds(20))
    } while ContinuousClock.now < deadline
    return nil
  }

  /// Waits for a leader while nothing is done to the servers.
  ///
  /// - Throws: `Trouble`, as soon as one of them ends by itself.
  func expectedLeader(within limit: Duration) async throws -> NodeStatus? {
    let deadline = ContinuousClock.now + limit
    repeat {
      try checkThatAllRun()
      if let leader = try await leader(within: .milliseconds(100)) { return leader }
    } while ContinuousClock.now < deadline
    return nil
  }

  /// Checks that every server still runs that was not killed.
  ///
  /// - Throws: `Trouble` with the last words of one that has ended.
  func checkThatAllRun() throws {
    if let ended = lastWords.withLock({ $0.first }) { throw Trouble(ended.sentence) }
  }
}
