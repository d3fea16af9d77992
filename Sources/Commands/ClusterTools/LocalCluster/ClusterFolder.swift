internal import Foundation
internal import Grading
internal import Platform
internal import Server
internal import Synchronization

/// The folder that holds a local cluster's data and output, locked for one run.
final class ClusterFolder: Sendable {
  /// The number of earlier runs to keep.
  static let maxEarlierRuns: Int = 5

  private struct State {
    /// Nil once the folder has been released.
    var lock: FileLock?
    /// Where the last run has been moved to, until this one launches its servers.
    var earlierRun: URL?
  }

  private static let lockName: String = "lock"
  /// An empty file which shows that a test run has passed, so that its data is of no use later.
  private static let passMarkerName: String = "passed"
  private let plan: LocalCluster.Plan
  private let state: Mutex<State> = Mutex(State())

  /// Locks the folder, and clears it unless `keepingData` is true.
  ///
  /// - Throws: `WorkbookError` if the folder is in use, or its data is for another cluster.
  init(_ plan: LocalCluster.Plan, keepingData: Bool) throws {
    self.plan = plan
    do {
      try FileManager.default.createDirectory(at: plan.folder, withIntermediateDirectories: true)
      guard let lock = try FileLock(plan.folder.appending(path: Self.lockName)) else {
        throw WorkbookError("Another cluster is using \(plan.folder.path). Stop it first.")
      }
      state.withLock { $0.lock = lock }
      try prepare(keepingData: keepingData)
    } catch {
      release()
      throw error as? WorkbookError ?? .cannotWrite(to: plan.folder)
    }
  }

  private func prepare(keepingData: Bool) throws {
    let marker: URL = plan.folder.appending(path: "servers")
    let text: String = "chapter \(plan.chapter.number), \(plan.serverCount) servers\n"
    let previousText: String? = try? String(contentsOf: marker, encoding: .utf8)
    if keepingData, let previousText, previousText != text {
      throw WorkbookError(
        "\(plan.folder.path) holds the logs for \(previousText.dropLast()). Reusing them in a "
          + "different cluster could elect two leaders (§6). Use those settings, or omit --keep to "
          + "set the logs aside and start from scratch.")
    }
    if keepingData {
      try markLostFolders()
    } else if plan.keepsEarlierRuns, !plan.exists(Self.passMarkerName) {
      try setLastRunAside()
    } else {
      try removeContents()
    }
    if !keepingData || previousText == nil { try Data(text.utf8).write(to: marker) }
  }

  /// Keeps a server down if it lost its folder before the folders had identities, so that no peer
  /// can tell it from a new one.
  private func markLostFolders() throws {
    let folders: [URL] = plan.knownServers.filter(plan.hasRun).map(plan.folder(of:))
    guard folders.contains(where: FolderIdentity.hasSavedState),
      !folders.contains(where: FolderIdentity.isRecorded)
    else { return }
    for folder in folders { try FolderIdentity.markAsLostIfEmpty(folder) }
  }

  /// Records that the servers are about to run, and deletes the runs that are no longer kept.
  ///
  /// - Returns: A sentence that says where the last run is, if it was set aside.
  func commit() -> String? {
    guard let earlierRun = state.withLock({ $0.earlierRun.take() }) else { return nil }
    // The copies of the learner's program are large, and the next run makes its own.
    for name in (try? contents(of: earlierRun)) ?? [] where name.hasPrefix(".submission-") {
      try? FileManager.default.removeItem(at: earlierRun.appending(path: name))
    }
    for number in earlierRunNumbers.dropLast(Self.maxEarlierRuns) {
      try? FileManager.default.removeItem(at: earlierRunFolder(number))
    }
    let notice: String =
      "The last run's data and output are in .workbook/\(earlierRun.lastPathComponent)."
    // Only an interactive cluster can continue from stored data.
    guard plan.survivesExits else { return notice }
    return "\(notice) To go back, quit, swap that folder with "
      + ".workbook/\(plan.folder.lastPathComponent), and pass --keep."
  }

  /// Lets the next run delete this one. If that can't be recorded, it's set aside instead.
  func markAsPassed() {
    try? Data().write(to: plan.folder.appending(path: Self.passMarkerName))
  }

  /// Unlocks the folder. If no server was launched, this first puts the last run back.
  func release() {
    let (lock, earlierRun): (FileLock?, URL?) = state.withLock {
      ($0.lock.take(), $0.earlierRun.take())
    }
    defer { withExtendedLifetime(lock) {} }
    guard let earlierRun else { return }
    // If this fails, what hasn't been moved back is still in the other folder.
    try? {
      try removeContents()
      try moveContents(of: earlierRun, to: plan.folder)
      try FileManager.default.removeItem(at: earlierRun)
    }()
  }
}

// MARK: - Earlier runs

extension ClusterFolder {
  private func earlierRunFolder(_ number: Int) -> URL {
    plan.folder.deletingLastPathComponent()
      .appending(path: "\(plan.folder.lastPathComponent)-run-\(number)")
  }

  /// The numbers of the runs that have been set aside, oldest first.
  private var earlierRunNumbers: [Int] {
    let names: [String] = (try? contents(of: plan.folder.deletingLastPathComponent())) ?? []
    let prefix: String = "\(plan.folder.lastPathComponent)-run-"
    return names.filter { $0.hasPrefix(prefix) }.compactMap { Int32($0.dropFirst(prefix.count)) }
      .map(Int.init).sorted()
  }

  private func setLastRunAside() throws {
    guard try !contents(of: plan.folder).isEmpty else { return }
    let destination: URL = earlierRunFolder((earlierRunNumbers.last ?? 0) + 1)
    try FileManager.default.createDirectory(at: destination, withIntermediateDirectories: false)
    do { try moveContents(of: plan.folder, to: destination) } catch {
      try moveContents(of: destination, to: plan.folder)
      try FileManager.default.removeItem(at: destination)
      throw error
    }
    state.withLock { $0.earlierRun = destination }
  }

  /// Returns the names in a folder, except for the lock, which never moves.
  private func contents(of folder: URL) throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: folder.path).filter { $0 != Self.lockName }
  }

  private func moveContents(of source: URL, to destination: URL) throws {
    for name in try contents(of: source) {
      try FileManager.default.moveItem(
        at: source.appending(path: name), to: destination.appending(path: name))
    }
  }

  private func removeContents() throws {
    for name in try contents(of: plan.folder) {
      try FileManager.default.removeItem(at: plan.folder.appending(path: name))
    }
  }
}

extension LocalCluster.Plan {
  func folder(of server: Int) -> URL { folder.appendingPathComponent("S\(server)") }

  /// The initial servers, plus the membership changes from an earlier run if its data was kept.
  var existingProcesses: [LocalCluster.ServerProcess] {
    knownServers.map { LocalCluster.ServerProcess(isRemoved: exists("removed-\($0)")) }
  }

  fileprivate var knownServers: ClosedRange<Int> {
    1...((serverCount...serverCount + spareCount).last(where: hasRun) ?? serverCount)
  }

  /// Returns whether a server has ever been started. Its output outlasts its folder, so that its ID
  /// is never reused.
  fileprivate func hasRun(_ server: Int) -> Bool {
    exists("S\(server)") || exists("output/S\(server).txt")
  }

  fileprivate func exists(_ name: String) -> Bool {
    FileManager.default.fileExists(atPath: folder.appendingPathComponent(name).path)
  }
}
