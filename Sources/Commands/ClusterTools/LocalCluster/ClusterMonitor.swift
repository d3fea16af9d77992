internal import Foundation
internal import Platform
internal import Synchronization

/// Polls every server, and publishes any changes.
package final class ClusterMonitor: Sendable {
  private struct Observations {
    var servers: [ServerView] = []
    /// The most recent messages sent since the last update.
    var messages: [ServerStatus.Message] = []
    var hasChanges = false
    /// A monotonic clock reading, in nanoseconds.
    var lastUpdateTime = Int64.min
  }

  private static let maxMessages = 64

  private let cluster: LocalCluster
  private let page: LivePage?
  private let show: @Sendable ([ServerView]) -> Void
  private let observations = Mutex(Observations())
  private let isStopped = Atomic(false)

  /// Creates a monitor that updates `page` and calls `show` for each change, one call at a time.
  package init(
    _ cluster: LocalCluster, page: LivePage?,
    show: @escaping @Sendable ([ServerView]) -> Void = { _ in }
  ) {
    self.cluster = cluster
    self.page = page
    self.show = show
  }

  /// The polling and update interval, in seconds. It's shorter while the page is open.
  private var pollInterval: TimeInterval { page?.hasViewers == true ? 0.03 : 0.15 }

  /// Starts polling any servers that aren't being polled yet.
  ///
  /// Each server is polled on its own thread, so that a slow server doesn't hold up the others.
  package func start() {
    let allServers = cluster.servers
    let newServers = observations.withLock { observed in
      let isFirst = observed.servers.isEmpty
      let newServers = allServers.dropFirst(observed.servers.count)
      observed.servers += newServers.map {
        ServerView(server: $0, state: "starting", owner: cluster.ownerName(of: $0))
      }
      // Show something before any server has responded.
      if isFirst { show(observed.servers) }
      return newServers
    }
    for server in newServers { Thread { self.poll(server) }.start() }
  }

  package func stop() { isStopped.store(true, ordering: .relaxed) }

  private func poll(_ server: Int) {
    let connections = ConnectionPool()
    var latest: ServerStatus?
    while !isStopped.load(ordering: .relaxed) {
      // S1's thread also starts polling any newly added servers.
      if server == 1 { start() }
      var view = cluster.view(of: server, using: connections, after: latest)
      latest = view.status ?? latest
      let messages = view.status?.messages.take() ?? []
      // These fields change constantly and aren't displayed, so they shouldn't trigger updates.
      view.status?.sent = nil
      view.status?.memory = nil
      view.status?.storage = nil
      record(view, messages)
      Thread.sleep(forTimeInterval: pollInterval)
    }
  }

  /// Records a poll's result. Updates are throttled, so the result may be published later.
  private func record(_ view: ServerView, _ messages: [ServerStatus.Message]) {
    let now = MonotonicClock.nanoseconds
    let interval = Int64(pollInterval * 1e9)
    observations.withLock { observed in
      if observed.servers[view.server - 1] != view || !messages.isEmpty {
        observed.servers[view.server - 1] = view
        observed.messages = (observed.messages + messages).suffix(Self.maxMessages)
        observed.hasChanges = true
      }
      let isDue = observed.hasChanges && now >= observed.lastUpdateTime &+ interval
      guard isDue, !isStopped.load(ordering: .relaxed) else { return }
      page?.show(observed.servers, observed.messages)
      show(observed.servers)
      (observed.hasChanges, observed.lastUpdateTime, observed.messages) = (false, now, [])
    }
  }
}

extension LocalCluster {
  var views: [ServerView] { servers.map { view(of: $0) } }

  /// Polls a server once, including any messages that it has sent since an earlier status.
  func view(
    of server: Int, using pool: ConnectionPool = ConnectionPool(),
    after earlier: ServerStatus? = nil
  ) -> ServerView {
    let (blockedPeers, delay) = networkFaults(of: server)
    func makeView(_ state: String, _ status: ServerStatus? = nil) -> ServerView {
      ServerView(
        server: server, state: state, owner: ownerName(of: server), status: status,
        blockedPeers: blockedPeers, delay: delay)
    }
    switch state(of: server) {
    case .killed: return makeView(isRemoved(server) ? "removed" : "killed")
    case .paused: return makeView("paused")
    case .exited: return makeView("ended")
    case .starting: return makeView("starting")
    case .running:
      if let status = status(of: server, using: pool, after: earlier) {
        return makeView(status.role, status)
      }
      // The server may have been killed during the request.
      return state(of: server) == .running
        ? makeView("silent") : view(of: server, using: pool, after: earlier)
    }
  }

  /// Fetches a status with the page's entries. They're sent again only if the log has changed.
  private func status(of server: Int, using pool: ConnectionPool, after earlier: ServerStatus?)
    -> ServerStatus?
  {
    func fetch(entryCount: Int) -> ServerStatus? {
      ServerStatus.fetch(
        port: clientPorts[server - 1], using: pool, entryCount: entryCount, since: earlier?.sent)
    }
    if let earlier {
      guard var status = fetch(entryCount: 1) else { return nil }
      // By the Log Matching property, logs with the same last entry are the same.
      if status.log?.last == earlier.log?.last, status.snapshot == earlier.snapshot {
        status.log = earlier.log
        return status
      }
    }
    return fetch(entryCount: LivePage.maxFetchedEntries)
  }

  package func status(of server: Int) -> ServerStatus? {
    state(of: server) == .running ? ServerStatus.fetch(port: clientPorts[server - 1]) : nil
  }

  package var statuses: [ServerStatus] { runningServers.compactMap { status(of: $0) } }

  /// The leader that a quorum recognizes and can reach. The leader counts toward that quorum.
  var leader: ServerStatus? {
    let statuses = statuses
    let blockedPeers = networkFaults.withLock { $0.blockedPeers }
    return statuses.filter(\.isLeader).first { claimant in
      // Chapter 3's servers don't report who the leader is, so fall back to their votes.
      let supporters = statuses.count {
        $0.term == claimant.term && ($0.leader ?? $0.votedFor) == claimant.server
          && claimant.servers?.contains($0.server) != false
          && blockedPeers[claimant.server]?.contains($0.server) != true
      }
      return 2 * supporters > claimant.servers?.count ?? plan.serverCount
    }
  }

  /// Waits for a leader. Returns nil on timeout, or as soon as a quorum is no longer running.
  func waitForLeader(timeout: Duration) async throws -> ServerStatus? {
    let deadline = ContinuousClock.now + timeout
    repeat {
      if let leader { return leader }
      if 2 * runningServers.count <= members.count { return nil }
      try await Task.sleep(for: .milliseconds(20))
    } while ContinuousClock.now < deadline
    return nil
  }

  /// Waits for a leader while no faults are being injected.
  ///
  /// - Throws: `WorkbookError` as soon as a server exits unexpectedly.
  func expectLeader(timeout: Duration) async throws -> ServerStatus? {
    let deadline = ContinuousClock.now + timeout
    repeat {
      try checkForUnexpectedExit()
      if let leader = try await waitForLeader(timeout: .milliseconds(100)) { return leader }
    } while ContinuousClock.now < deadline
    return nil
  }

  /// Throws a `WorkbookError` if a server has exited without being killed.
  func checkForUnexpectedExit() throws {
    if let exit = unexpectedExits.withLock({ $0.first }) { throw WorkbookError(exit.message) }
  }
}
