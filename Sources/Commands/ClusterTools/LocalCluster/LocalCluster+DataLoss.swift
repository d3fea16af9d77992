internal import Foundation
internal import Synchronization

/// A server can't tell an empty folder from a first start, but the cluster can.
extension LocalCluster {
  /// Records whether a server has data now, in case its folder is emptied later.
  func rememberData(of server: Int) {
    guard plan.hasData(server) else { return }
    processes.withLock { $0[server - 1].hadData = true }
  }

  /// Warns if a server is about to start empty, although it had data before.
  func checkForLostData(of server: Int) {
    guard processes.withLock({ $0[server - 1].hadData }), !plan.hasData(server) else { return }
    let advice: String =
      plan.spareCount > 0
      ? "Use `remove \(server)` and then `add` to replace it with a server that has a new ID."
      : "Use `kill \(server)` and leave it down, or start again without --keep."
    onNotice(
      namingOwners(
        in: "S\(server) had data, but its folder is now empty. It has forgotten its votes and "
          + "entries, so the cluster could elect two leaders or lose an acknowledged write. "
          + advice
      ))
  }
}

extension LocalCluster.Plan {
  func folder(of server: Int) -> URL { folder.appendingPathComponent("S\(server)") }

  /// Returns whether a server has a file that isn't empty. Hidden files belong to the host.
  func hasData(_ server: Int) -> Bool {
    let path: String = folder(of: server).path
    let names: [String] = (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
    return names.contains { name in
      let attributes = try? FileManager.default.attributesOfItem(atPath: "\(path)/\(name)")
      return !name.hasPrefix(".") && (attributes?[.size] as? NSNumber)?.intValue ?? 0 > 0
    }
  }

  /// The initial servers, plus the membership changes from an earlier run if its data was kept.
  var existingProcesses: [LocalCluster.ServerProcess] {
    func exists(_ name: String) -> Bool {
      FileManager.default.fileExists(atPath: folder.appendingPathComponent(name).path)
    }
    // A server's output outlasts its folder, so that its ID is never reused.
    func hasRun(_ server: Int) -> Bool { exists("S\(server)") || exists("output/S\(server).txt") }
    let count = (serverCount...serverCount + spareCount).last(where: hasRun) ?? serverCount
    let anyHasData: Bool = (1...count).contains(where: hasData)
    return (1...count).map {
      LocalCluster.ServerProcess(
        isRemoved: exists("removed-\($0)"), hadData: anyHasData && hasRun($0))
    }
  }
}
