internal import Foundation
internal import Lab
internal import Live
internal import Platform
internal import Synchronization

/// Looks at every server again and again, and shows what is new.
final class FleetWatch: Sendable {
  private struct Seen {
    var servers: [ServerView] = []
    /// What they have sent since they were shown last; the last ones, where there were many.
    var messages: [NodeStatus.Message] = []
    var hasNews = false
    /// When they were shown last, in nanoseconds.
    var shownAt = Int64.min
  }

  private static let mostOfMessages = 64

  private let fleet: Fleet
  private let page: LivePage?
  private let show: @Sendable ([ServerView]) -> Void
  private let seen = Mutex(Seen())
  private let isOver = Atomic(false)

  /// - Parameter show: shows the servers elsewhere than on the page; one call after another.
  init(_ fleet: Fleet, page: LivePage?, show: @escaping @Sendable ([ServerView]) -> Void = { _ in })
  {
    self.fleet = fleet
    self.page = page
    self.show = show
  }

  /// How long to wait between two looks at a server, and between two times that they are shown, in
  /// seconds: less while a browser shows the page.
  private var pause: TimeInterval { page?.isWatched == true ? 0.03 : 0.15 }

  /// Begins to look at the servers that are not looked at yet. Each has a thread of its own: one
  /// that is slow to answer does not keep the others waiting.
  func start() {
    let all = fleet.servers
    let new = seen.withLock { seen in
      let isFirst = seen.servers.isEmpty
      let new = all.dropFirst(seen.servers.count)
      seen.servers += new.map { ServerView(server: $0, state: "starting") }
      // At the very start there is something to see before any server has answered.
      if isFirst { show(seen.servers) }
      return new
    }
    for server in new { Thread { self.watch(server) }.start() }
  }

  func end() { isOver.store(true, ordering: .relaxed) }

  private func watch(_ server: Int) {
    let connections = OpenConnections()
    var place: Int?
    while !isOver.load(ordering: .relaxed) {
      // The first one's thread looks whether others have come.
      if server == 1 { start() }
      var view = fleet.view(of: server, by: connections, since: place)
      place = view.status?.sent ?? place
      let messages = view.status?.messages.take() ?? []
      // These change all the time, and no view shows them.
      view.status?.sent = nil
      view.status?.memory = nil
      view.status?.storage = nil
      note(view, messages)
      Thread.sleep(forTimeInterval: pause)
    }
  }

  /// Notes what was seen of a server. If that comes too soon after they were shown last, the next
  /// look at any server shows it.
  private func note(_ view: ServerView, _ messages: [NodeStatus.Message]) {
    let now = MonotonicClock.nanoseconds
    let pause = Int64(pause * 1e9)
    seen.withLock { seen in
      if seen.servers[view.server - 1] != view || !messages.isEmpty {
        seen.servers[view.server - 1] = view
        seen.messages = (seen.messages + messages).suffix(Self.mostOfMessages)
        seen.hasNews = true
      }
      guard seen.hasNews, now >= seen.shownAt &+ pause, !isOver.load(ordering: .relaxed) else {
        return
      }
      page?.show(seen.servers, seen.messages)
      show(seen.servers)
      (seen.hasNews, seen.shownAt, seen.messages) = (false, now, [])
    }
  }
}

extension Fleet {
  var views: [ServerView] { servers.map { view(of: $0) } }

  /// One look at a server.
  ///
  /// - Parameter since: the place of the last of its messages that is known already.
  func view(
    of server: Int, by connections: OpenConnections = OpenConnections(), since place: Int? = nil
  ) -> ServerView {
    let (cut, slow) = ways.withLock { ($0.cuts[server] ?? [], $0.delays[server] ?? 0) }
    func seen(_ state: String, _ status: NodeStatus? = nil) -> ServerView {
      ServerView(server: server, state: state, status: status, cut: cut, slow: slow)
    }
    switch condition(of: server) {
    case .killed: return seen(isRemoved(server) ? "removed" : "killed")
    case .paused: return seen("paused")
    case .ended: return seen("ended")
    case .starting: return seen("starting")
    case .running:
      let query = "?entries=\(LivePage.mostOfEntries)" + (place.map { "&since=\($0)" } ?? "")
      if let status = NodeStatus.ask(port: clientPorts[server - 1], by: connections, query: query) {
        return seen(status.role, status)
      }
      // It may have been killed between the two looks.
      return condition(of: server) == .running
        ? seen("silent") : view(of: server, by: connections, since: place)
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
