internal import Raft
internal import RaftTesting

extension ClusterOptions {
  /// Sets up `startTiedElection`, whose vote requests must arrive before anyone has won.
  package mutating func prepareForTiedElection() {
    conditions.delay = 5...5
    // Continue past a second vote, to show the two leaders that it elects.
    stopsAtFirstFailure = false
  }
}

extension ClusterHarness {
  /// Makes the first and last servers candidates at once, each reaching only its half of the
  /// cluster.
  ///
  /// With an odd number of servers, the middle one hears from both, and has the deciding vote.
  package func startTiedElection() async {
    let half = (servers.count + 1) / 2
    cluster.apply(.partition([Array(servers.prefix(half)), Array(servers.suffix(half))]))
    for id in servers.prefix(1) + servers.suffix(1) { cluster.apply(.forceElection(id)) }
    await cluster.run(for: .milliseconds(20))
  }
}
