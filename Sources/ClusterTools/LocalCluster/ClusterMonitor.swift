package import Dashboard
internal import Foundation
internal import Grading
internal import Platform
internal import Synchronization

/// Looks at every server again and again, and shows what is new.
package final class ClusterMonitor: Sendable {
  private struct Observations {
    var servers: [ServerView] = []
    /// What they have sent since they were shown last; the last ones, where there were many.
    var messages: [NodeStatus.Message] = []
    var hasChanges = false
    /// When they were shown last, in nanoseconds.
    var shownAt = Int64.min
  }

  private static let maxMessages = 64

  private let cluster: LocalCluster
  private let page: LivePage?
  private let show: @Sendable ([ServerView]) -> Void
  private let observations = Mutex(Observations())
  private let isStopped = Atomic(false)

  /// - Parameter show: shows the servers elsewhere than on the page; one call after another.
  package init(
    _ fleet: LocalCluster, page: LivePage?,
    show: @escaping @Sendable ([ServerView]) -> Void = { _ in }
  ) {
    self.cluster = fleet
    self.page = page
    self.show = show
  }

  /// How long to wait between two looks at a server, and between two times that they are shown, in
  /// seconds: less while a browser shows the page.
  private var pollInterval: TimeInterval { page?.hasViewers == true ? 0.03 : 0.15 }

  /// Begins to look at the servers that are not looked at yet. Each has a thread of its own: one
  /// that is slow to answer does not keep the others waiting.
  package func start() {
    let all = cluster.servers
    let new = observations.withLock { seen in
      let isFirst = seen.servers.isEmpty
      let new = all.dropFirst(seen.servers.count)
      seen.servers += new.map { ServerView(server: $0, state: "starting") }
      // At the very start there is something to see before any server has answered.
      if isFirst { show(seen.servers) }
      return new
    }
    for server in new { Thread { self.poll(server) }.start() }
  }

  package func stop() { isStopped.store(true, ordering: .relaxed) }

  private func poll(_ server: Int) {
    let connections = ConnectionPool()
    var place: Int?
    while !isStopped.load(ordering: .relaxed) {
      // The first one's thread looks whether others have come.
      if server == 1 { start() }
      var view = cluster.view(of: server, using: connections, since: place)
      place = view.status?.sent ?? place
      let messages = view.status?.messages.take() ?? []
      // These change all the time, and no view shows them.
      view.status?.sent = nil
      view.status?.memory = nil
      view.status?.storage = nil
      record(view, messages)
      Thread.sleep(forTimeInterval: pollInterval)
    }
  }

  /// Notes what was seen of a server. If that comes too soon after they were shown last, the next
  /// look at any server shows it.
  private func record(_ view: ServerView, _ messages: [NodeStatus.Message]) {
    let now = MonotonicClock.nanoseconds
    let pause = Int64(pollInterval * 1e9)
    observations.withLock { seen in
      if seen.servers[view.server - 1] != view || !messages.isEmpty {
        seen.servers[view.server - 1] = view
        seen.messages = (seen.messages + messages).suffix(Self.maxMessages)
        seen.hasChanges = true
      }
      guard seen.hasChanges, now >= seen.shownAt &+ pause, !isStopped.load(ordering: .relaxed)
      else {
        return
      }
      page?.show(seen.servers, seen.messages)
      show(seen.servers)
      (seen.hasChanges, seen.shownAt, seen.messages) = (false, now, [])
    }
  }
}

extension LocalCluster {
  var views: [ServerView] { servers.map { view(of: $0) } }

  /// One look at a server.
  ///
  /// - Parameter since: the place of the last of its messages that is known already.
  func view(
    of server: Int, using connections: ConnectionPool = ConnectionPool(), since place: Int? = nil
  ) -> ServerView {
    let (cut, slow) = networkFaults.withLock {
      ($0.blockedPeers[server] ?? [], $0.delays[server] ?? 0)
    }
    func seen(_ state: String, _ status: NodeStatus? = nil) -> ServerView {
      ServerView(server: server, state: state, status: status, blockedPeers: cut, delay: slow)
    }
    switch state(of: server) {
    case .killed: return seen(isRemoved(server) ? "removed" : "killed")
    case .paused: return seen("paused")
    case .exited: return seen("ended")
    case .starting: return seen("starting")
    case .running:
      let query = "?entries=\(LivePage.maxFetchedEntries)" + (place.map { "&since=\($0)" } ?? "")
      if let status = NodeStatus.fetch(
        port: clientPorts[server - 1], using: connections, query: query)
      {
        return seen(status.role, status)
      }
      // It may have been killed between the two looks.
      return state(of: server) == .running
        ? seen("silent") : view(of: server, using: connections, since: place)
    }
  }

  package func status(of server: Int) -> NodeStatus? {
    guard state(of: server) == .running else { return nil }
    return NodeStatus.fetch(port: clientPorts[server - 1])
  }

  /// What each server reports that runs and answers.
  package var statuses: [NodeStatus] { running.compactMap { status(of: $0) } }

  /// The server that leads, and that a majority knows and can reach, itself included.
  var leader: NodeStatus? {
    let statuses = statuses
    let cuts = networkFaults.withLock { $0.blockedPeers }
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
  func waitForLeader(timeout limit: Duration) async throws -> NodeStatus? {
    let deadline = ContinuousClock.now + limit
    repeat {
      if let leader { return leader }
      if 2 * running.count <= members.count { return nil }
      try await Task.sleep(for: .milliseconds(20))
    } while ContinuousClock.now < deadline
    return nil
  }

  /// Waits for a leader while nothing is done to the servers.
  ///
  /// - Throws: `WorkbookError`, as soon as one of them ends by itself.
  func expectLeader(timeout limit: Duration) async throws -> NodeStatus? {
    let deadline = ContinuousClock.now + limit
    repeat {
      try checkForUnexpectedExit()
      if let leader = try await waitForLeader(timeout: .milliseconds(100)) { return leader }
    } while ContinuousClock.now < deadline
    return nil
  }

  /// Checks that every server still runs that was not killed.
  ///
  /// - Throws: `WorkbookError` with the last words of one that has ended.
  func checkForUnexpectedExit() throws {
    if let ended = unexpectedExits.withLock({ $0.first }) { throw WorkbookError(ended.message) }
  }
}
