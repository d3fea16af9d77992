internal import Foundation
internal import Grading
internal import Platform
internal import Server
internal import Synchronization

/// The folder that holds a local cluster's data and output, locked for one run.
final class ClusterFolder: Sendable {
  /// The number of earlier runs to keep that stored something, and also the number that didn't.
  static let maxEarlierRuns: Int = 5

  private struct State {
    /// Nil once the folder has been released.
    var lock: FileLock?
    /// Where the last run has been moved to, until this one launches its servers.
    var earlierRun: URL?
    /// Where the run that's being continued has been moved from, for just as long.
    var restoredRun: URL?
    /// Whether the servers have been launched.
    var isCommitted: Bool = false
  }

  private static let lockName: String = "lock"
  /// A file with the run's chapter and number of servers.
  private static let settingsName: String = "servers"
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
    if keepingData {
      if plan.keepsEarlierRuns { try restoreLastRunWithWrites() }
      if let other = otherSettings(in: plan.folder) { throw mismatch(other, in: plan.folder) }
      try markLostFolders()
    } else if plan.keepsEarlierRuns, !isPassedTest {
      try setLastRunAside()
    } else {
      try removeContents()
    }
    if !plan.exists(Self.settingsName) {
      try Data(settings.utf8).write(to: plan.folder.appending(path: Self.settingsName))
    }
  }

  private var settings: String { "chapter \(plan.chapter.number), \(plan.serverCount) servers\n" }

  /// Returns the chapter and size of a run, if they differ from this one's.
  private func otherSettings(in run: URL) -> String? {
    let file: URL = run.appending(path: Self.settingsName)
    guard let text = try? String(contentsOf: file, encoding: .utf8), text != settings else {
      return nil
    }
    return String(text.dropLast())
  }

  private func mismatch(_ otherSettings: String, in run: URL) -> WorkbookError {
    WorkbookError(
      "\(run.path) holds the logs for \(otherSettings). Reusing them in a different cluster could "
        + "elect two leaders (§6). Use those settings, or omit --keep to set the logs aside and "
        + "start from scratch.")
  }

  /// Whether this is a test run, and the folder holds one that passed and hasn't been used since.
  private var isPassedTest: Bool {
    func modificationDate(of file: URL) -> Date? {
      try? file.resourceValues(forKeys: [.contentModificationDateKey]).contentModificationDate
    }
    guard !plan.survivesExits,
      let passDate = modificationDate(of: plan.folder.appending(path: Self.passMarkerName)),
      let paths = try? FileManager.default.subpathsOfDirectory(atPath: plan.folder.path)
    else { return false }
    // Release 3.0 left the marker in place when it continued a run.
    return paths.filter { $0.hasPrefix("S") }.allSatisfy {
      modificationDate(of: plan.folder.appending(path: $0)) ?? .distantFuture <= passDate
    }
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

  /// Records that the servers are about to run.
  ///
  /// - Returns: A notice that says which runs have moved, if any have.
  func commit() -> String? {
    let before: (isCommitted: Bool, earlierRun: URL?, restoredRun: URL?) = state.withLock {
      (exchange(&$0.isCommitted, with: true), $0.earlierRun.take(), $0.restoredRun.take())
    }
    guard !before.isCommitted else { return nil }
    // A run that's continued may get writes that are worth keeping.
    try? FileManager.default.removeItem(at: plan.folder.appending(path: Self.passMarkerName))
    var sentences: [String] = []
    if let run = before.earlierRun {
      // The copies of the learner's program are large, and the next run makes its own.
      for name in (try? contents(of: run)) ?? [] where name.hasPrefix(".submission-") {
        try? FileManager.default.removeItem(at: run.appending(path: name))
      }
      sentences.append(notice(forLastRunIn: run))
    }
    if let run = before.restoredRun {
      try? FileManager.default.removeItem(at: run)
      sentences.append("Continuing the run that was in .workbook/\(run.lastPathComponent).")
    }
    return sentences.isEmpty ? nil : sentences.joined(separator: " ")
  }

  private func notice(forLastRunIn run: URL) -> String {
    let path: String = ".workbook/\(run.lastPathComponent)"
    let notice: String = "The last run's data and output are in \(path)."
    // Only an interactive cluster can continue from stored data.
    guard plan.survivesExits else { return notice }
    guard mayHoldWrites(run) else {
      return "The last run stored nothing, and its output is in \(path)/output."
    }
    return "\(notice) To go back, quit, swap that folder with "
      + ".workbook/\(plan.folder.lastPathComponent), and pass --keep."
  }

  /// Lets the next test run delete this one. If that can't be recorded, it's set aside instead.
  func markAsPassed() {
    try? Data().write(to: plan.folder.appending(path: Self.passMarkerName))
  }

  /// Deletes the runs that are no longer kept, and unlocks the folder. If no server was launched,
  /// this puts every run back where it was instead.
  func release() {
    let last: State = state.withLock { exchange(&$0, with: State()) }
    defer { withExtendedLifetime(last.lock) {} }
    if last.isCommitted, plan.keepsEarlierRuns { deleteOldRuns() }
    // If this fails, what hasn't been moved back is still in the other folder.
    try? {
      if let run = last.restoredRun { try moveContents(of: plan.folder, to: run) }
      guard let run = last.earlierRun else { return }
      try removeContents()
      try moveContents(of: run, to: plan.folder)
      try FileManager.default.removeItem(at: run)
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

  /// Returns false only if a run provably stored nothing that a client wrote.
  private func mayHoldWrites(_ run: URL) -> Bool {
    guard let names = try? contents(of: run) else { return true }
    let dispensableNames: Set<String> = [Self.settingsName, "output", "traces"]
    return names.contains { name in
      if name.hasPrefix(".") || dispensableNames.contains(name) { return false }
      let isServer: Bool = name.hasPrefix("S") && Int(name.dropFirst()) != nil
      return !isServer || FolderIdentity.mayHoldWrites(run.appending(path: name))
    }
  }

  /// Brings back the newest run with these settings that stored something, unless the last one did.
  private func restoreLastRunWithWrites() throws {
    guard !mayHoldWrites(plan.folder) else { return }
    let runs: [URL] = earlierRunNumbers.map(earlierRunFolder).filter(mayHoldWrites)
    guard let run = runs.last(where: { otherSettings(in: $0) == nil }) else {
      // If the last run can't be continued either, the settings worth naming are those with data.
      guard otherSettings(in: plan.folder) != nil, let newest = runs.last,
        let other = otherSettings(in: newest)
      else { return }
      throw mismatch(other, in: newest)
    }
    try setLastRunAside()
    state.withLock { $0.restoredRun = run }
    try moveContents(of: run, to: plan.folder)
  }

  /// Deletes the oldest runs. One that stored something makes way only for another that did, which
  /// is why this has to wait until the servers have stopped.
  private func deleteOldRuns() {
    let runs: [Bool: [URL]] = Dictionary(
      grouping: earlierRunNumbers.map(earlierRunFolder), by: mayHoldWrites)
    var oldRuns: [URL] = Array(runs[false, default: []].dropLast(Self.maxEarlierRuns))
    if mayHoldWrites(plan.folder) {
      oldRuns += runs[true, default: []].dropLast(Self.maxEarlierRuns)
    }
    for run in oldRuns { try? FileManager.default.removeItem(at: run) }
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
