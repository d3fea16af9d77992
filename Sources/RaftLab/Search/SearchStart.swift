internal import Contracts
package import Raft
internal import Simulator

/// Where a search begins: all servers start at once, from these disks.
///
/// A run with many elections takes too many steps for a search. So searches also begin in the
/// middle: with disks that a cluster may leave behind when all its servers crash.
package struct SearchStart: Sendable {
  let name: String
  let servers: Int
  var disks: [PersistentState] = []
  let timeouts: Int
  var commands = 0
  var restarts = 0

  package init(
    name: String, servers: Int, disks: [PersistentState] = [], timeouts: Int, commands: Int = 0,
    restarts: Int = 0
  ) {
    (self.name, self.servers, self.disks) = (name, servers, disks)
    (self.timeouts, self.commands, self.restarts) = (timeouts, commands, restarts)
  }
}
