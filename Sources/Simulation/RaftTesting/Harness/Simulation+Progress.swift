internal import Contracts
internal import Raft
package import Simulator

extension Simulation {
  /// Keeps the clock still while a server applies its entries in a loop that yields after each one.
  ///
  /// Such a loop needn't wake any other task, so it would otherwise look idle.
  package func countAppliedEntriesAsProgress() {
    guard hasProgressed == nil else { return }
    // Holding a server keeps a later one from reusing its address.
    var lastApplied: [ObjectIdentifier: (server: any Actor, index: LogIndex)] = [:]
    hasProgressed = { actor in
      guard let server = actor as? any ServerContract else { return false }
      let index: LogIndex = server.currentReport.lastApplied
      let earlier = lastApplied.updateValue((server, index), forKey: ObjectIdentifier(server))
      return index != (earlier?.index ?? 0)
    }
  }
}

extension ServerContract {
  fileprivate nonisolated var currentReport: ServerReport { assumeIsolated { $0.report } }
}
