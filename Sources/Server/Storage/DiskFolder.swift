internal import Contracts
internal import Foundation
internal import Platform
internal import Synchronization

/// A `DataDirectory` on a real disk, for a server that manages its own files.
///
/// A single worker thread performs the operations in call order. Only that thread accesses `files`,
/// `journal` and `hasSyncedData`. After a failure, the disk's contents are unknown, so every later
/// operation fails too. The worker's queue needs no limit of its own: each caller awaits its
/// operation, and the host limits the number of callers.
final class DiskFolder: DataDirectory, @unchecked Sendable {
  /// The maximum number of files. All of them are kept open.
  static let maxFileCount = 64

  private struct State {
    var failure: (any Error)?
    /// The size of each file that the server has read, by path.
    var readSizes: [String: Int] = [:]
    var lastReadSize: Int = 0
    var areSyncsBlocked = false
    var statistics = DiskStatistics()
  }

  private let folder: URL
  /// Keeps other processes out of the folder.
  private let lock: FileLock
  private let worker = BlockingWorker("raft files")
  private var files: [String: DurableFile] = [:]
  private var hasSyncedData: Bool = false
  /// Nil unless power failures are simulated.
  private let journal: UnsyncedWriteJournal?
  private let state = Mutex(State())
  private let onFailure: @Sendable (any Error) -> Void
  /// Whether the server should rewrite its write-ahead log at startup, even if the file is small.
  let forcesRewrite: Bool

  /// Opens and locks the folder for the server that `owner` identifies.
  ///
  /// - Parameters:
  ///   - onDataLoss: Called if a simulated power failure discards data. Nil disables simulation.
  ///   - onFailure: Called with the first failure, on any thread.
  /// - Throws: `StorageError` if the folder is in use or belongs to another server, or
  ///   `SystemError` for any other failure.
  init(
    _ folder: URL, owner: String, onDataLoss: ((String) -> Void)? = nil,
    onFailure: @escaping @Sendable (any Error) -> Void
  ) throws {
    self.folder = folder
    self.onFailure = onFailure
    lock = try FileLock.lockServerFolder(folder)
    try Self.claim(folder, for: owner)
    journal = try onDataLoss.map { try UnsyncedWriteJournal(folder, onDataLoss: $0) }
    forcesRewrite = journal?.forcesRewrite ?? false
    // A simulated power failure may have discarded the only file.
    try FolderIdentity.unmarkIfEmpty(folder)
  }

  /// Checks the folder's `.owner` file, or creates it if the folder is empty.
  private static func claim(_ folder: URL, for owner: String) throws {
    let ownerFile = folder.appendingPathComponent(".owner")
    if let file = try DurableFile(existing: ownerFile) {
      let recordedOwner = String(decoding: try file.contents(), as: UTF8.self)
      if recordedOwner == owner { return }
      throw StorageError.wrongOwner(path: folder.path, owner: recordedOwner, opener: owner)
    }
    let names = try FileManager.default.contentsOfDirectory(atPath: folder.path)
    if let name = names.sorted().first(where: { !$0.hasPrefix(".") }) {
      throw StorageError.foreignFile(file: folder.appendingPathComponent(name).path, opener: owner)
    }
    // Write the owner file atomically, before the server creates any files of its own.
    try DurableFile.replace(".owner", in: folder) { try $0.append(Array(owner.utf8)) }
  }

  var statistics: DiskStatistics { state.withLock { $0.statistics } }
  var hasFailed: Bool { state.withLock { $0.failure != nil } }
  var lastReadSize: Int { state.withLock { $0.lastReadSize } }

  /// Makes all later operations fail. Only the first error is reported.
  func fail(_ error: any Error, isRecovering: Bool = false) {
    let isFirstFailure = state.withLock { state in
      defer { state.failure = state.failure ?? error }
      return state.failure == nil
    }
    if isFirstFailure { onFailure(addingPath(to: error, isRecovering: isRecovering)) }
  }

  /// Adds a path to an error from the learner's code, which doesn't know paths.
  ///
  /// That's the folder, unless only one of the files that were read can be meant.
  private func addingPath(to error: any Error, isRecovering: Bool) -> any Error {
    if error is SystemError || error is StorageError { return error }
    let sizes: [String: Int] = state.withLock { $0.readSizes }
    if let corruption = error as? CorruptionError {
      let paths: [String] = sizes.filter { $0.value >= corruption.offset }.map(\.key)
      guard paths.count == 1 else {
        return StorageError.unreadable(path: folder.path, reason: "a file is \(corruption)")
      }
      return StorageError.corrupt(
        file: paths[0], offset: corruption.offset, reason: corruption.reason)
    }
    return isRecovering && !sizes.isEmpty
      ? StorageError.unreadable(path: folder.path, reason: "\(error)")
      : StorageError.unusable(file: folder.path, reason: "\(error)")
  }

  /// Makes every later fsync hang, so that a simulated power failure can interrupt one.
  ///
  /// This exposes a server that sends messages before its state is durable.
  func blockSyncs() { state.withLock { $0.areSyncsBlocked = true } }

  /// Records whether the server has any data, now that it has discarded what was torn.
  nonisolated(nonsending) func finishRecovery() async throws {
    try await run { [self] in
      try FolderIdentity.updateDataMarker(in: folder)
      hasSyncedData = false
    }
  }

  // MARK: - DataDirectory

  nonisolated(nonsending) func read(_ file: String) async throws -> [UInt8]? {
    try await run { [self] in
      guard let file = try existingFile(file) else { return nil }
      let bytes = try file.contents()
      state.withLock { ($0.readSizes[file.path], $0.lastReadSize) = (bytes.count, bytes.count) }
      return bytes
    }
  }

  nonisolated(nonsending) func append(_ bytes: [UInt8], to file: String) async throws {
    try await run { [self] in try openOrCreate(file).append(bytes) }
  }

  nonisolated(nonsending) func truncate(_ file: String, to length: Int) async throws {
    try await run { [self] in
      let file = try openOrCreate(file)
      guard try length < file.size else { return }
      try journal?.willTruncate(file, to: max(0, length))
      try file.truncate(to: max(0, length))
    }
  }

  nonisolated(nonsending) func sync(_ file: String) async throws {
    if state.withLock({ $0.areSyncsBlocked }) {
      await withUnsafeContinuation { (_: UnsafeContinuation<Void, Never>) in }
    }
    try await run { [self] in
      // A file that doesn't exist has nothing to flush.
      guard let file = try existingFile(file) else { return }
      let start = MonotonicClock.nanoseconds
      try file.sync()
      try journal?.didSync(file)
      if !hasSyncedData, try file.size > 0 {
        try FolderIdentity.markAsHavingData(folder)
        hasSyncedData = true
      }
      let duration = MonotonicClock.nanoseconds - start
      state.withLock { $0.statistics.recordSync(duration, batchSize: 1) }
    }
  }

  nonisolated(nonsending) func rename(_ temporary: String, to file: String) async throws {
    try await run { [self] in
      guard try existingFile(temporary) != nil else {
        throw StorageError.missing(file: try url(temporary).path)
      }
      let (source, destination) = (try url(temporary), try url(file))
      try journal?.willReplace(file, with: temporary)
      try DurableFile.rename(source, to: destination)
      // Reopen the file on its next use, so that errors give its new name.
      files[temporary] = nil
      files[file] = nil
    }
  }

  nonisolated(nonsending) func syncDirectory() async throws {
    try await run { [self] in
      try DurableFile.sync(directory: folder)
      try journal?.didSyncFolder()
    }
  }

  // MARK: - Worker thread

  /// Runs `body` on the worker thread and waits for the result.
  ///
  /// There's no suspension point before `body` is enqueued, so concurrent calls keep their order.
  nonisolated(nonsending) private func run<Result: Sendable>(
    _ body: @escaping @Sendable () throws -> Result
  ) async throws -> Result {
    // In Swift 6.3.1, an error thrown by the continuation would leave the caller off its actor.
    let outcome: Swift.Result<Result, any Error> = await withCheckedContinuation { continuation in
      worker.run { [self] in
        let result = Swift.Result {
          if let failure = state.withLock({ $0.failure }) { throw failure }
          return try body()
        }
        // Report the failure before the server resumes, so the server can't send more messages.
        if case .failure(let error) = result { fail(error) }
        continuation.resume(returning: result)
      }
    }
    return try outcome.get()
  }

  private func url(_ name: String) throws(StorageError) -> URL {
    guard InvalidFileName.isAllowed(name) else { throw .invalidFileName(name) }
    return folder.appendingPathComponent(name)
  }

  private func existingFile(_ name: String) throws -> DurableFile? {
    if let file = files[name] { return file }
    let url = try url(name)
    guard files.count < Self.maxFileCount else {
      throw StorageError.tooManyFiles(folder: folder.path)
    }
    files[name] = try DurableFile(existing: url)
    return files[name]
  }

  private func openOrCreate(_ name: String) throws -> DurableFile {
    if let file = try existingFile(name) { return file }
    let file = try DurableFile(url(name))
    try journal?.didCreate(file, as: name)
    files[name] = file
    return file
  }
}
