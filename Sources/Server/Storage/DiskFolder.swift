internal import Contracts
internal import Foundation
internal import Platform
internal import Synchronization

/// A server's folder on a real disk, for a server that saves by itself.
///
/// One thread does what is asked for, in the order of the calls. After the first failure it does
/// nothing any more: what the disk holds is unknown from then on. Every caller waits for its call,
/// so that no more can gather here than the host lets into the server.
final class DiskFolder: DataFolder, @unchecked Sendable {
  /// How many files a server may have. All of them stay open.
  static let maxFileCount = 64

  private struct State {
    var failure: (any Error)?
    /// The file that was read last, and how long it was.
    var lastRead: (path: String, size: Int)?
    /// Whether no sync comes to its end any more.
    var areSyncsBlocked = false
    var statistics = DiskStatistics()
  }

  private let folder: URL
  /// Keeps the folder for this process.
  private let lock: FileLock
  private let worker = BlockingWorker("raft files")
  /// The open files, by their names. Only the worker touches them, and the notes.
  private var files: [String: DurableFile] = [:]
  /// Nil where no power cuts are played.
  private let journal: UnsyncedWriteJournal?
  private let state = Mutex(State())
  private let onFailure: @Sendable (any Error) -> Void
  /// Whether the server is to write its file anew at this start, however short it is.
  let wantsRewrite: Bool

  /// Takes the folder for the server that `owner` names.
  ///
  /// - Parameters:
  ///   - tellsOfLoss: where power cuts are to be played: called with what the last one took. Nil
  ///     for a server that keeps what the system keeps.
  ///   - onFailure: called with the first failure, on any thread.
  /// - Throws: `StorageError` where the folder is in use, or another's; `SystemError` where the
  ///   system or the disk does not do its part.
  init(
    _ folder: URL, of owner: String, onDataLoss: ((String) -> Void)? = nil,
    onFailure: @escaping @Sendable (any Error) -> Void
  ) throws {
    self.folder = folder
    self.onFailure = onFailure
    lock = try FileLock.lockingServerFolder(in: folder)
    try Self.claim(folder, for: owner)
    journal = try onDataLoss.map { try UnsyncedWriteJournal(folder, onDataLoss: $0) }
    wantsRewrite = journal?.wantsRewrite ?? false
  }

  /// Sees to it that the folder is this server's: a small file there says whose it is.
  private static func claim(_ folder: URL, for owner: String) throws {
    let note = folder.appendingPathComponent(".owner")
    if let file = try DurableFile(existing: note) {
      let present = String(decoding: try file.contents(), as: UTF8.self)
      guard present == owner else {
        throw StorageError.wrongFolderOwner(folder: folder.path, owner: present, asked: owner)
      }
      return
    }
    let names = try FileManager.default.contentsOfDirectory(atPath: folder.path)
    if let name = names.sorted().first(where: { !$0.hasPrefix(".") }) {
      throw StorageError.foreignFile(file: folder.appendingPathComponent(name).path, asked: owner)
    }
    // Whole or not there: the server begins its own files only after this one.
    try DurableFile.replace(".owner", in: folder) { try $0.append(Array(owner.utf8)) }
  }

  var statistics: DiskStatistics { state.withLock { $0.statistics } }
  var hasFailed: Bool { state.withLock { $0.failure != nil } }
  /// How long the file was that was read last.
  var lastReadSize: Int { state.withLock { $0.lastRead?.size ?? 0 } }

  /// Does nothing any more, for a reason that the server or the disk gives.
  func fail(_ error: any Error) {
    let isFirst = state.withLock { state in
      defer { state.failure = state.failure ?? error }
      return state.failure == nil
    }
    if isFirst { onFailure(addingFilePath(error)) }
  }

  /// Adds the file to what the server's own code has thrown, which knows the bytes alone.
  private func addingFilePath(_ error: any Error) -> any Error {
    guard let path = state.withLock({ $0.lastRead?.path }) else { return error }
    return switch error {
    case is SystemError, is StorageError: error
    case let damage as Damage:
      StorageError.corrupt(file: path, offset: damage.offset, reason: damage.reason)
    default: StorageError.unusable(file: path, reason: "\(error)")
    }
  }

  /// Lets no sync come to its end any more, until this process is ended: so that the power can fail
  /// in the middle of one. What the server says meanwhile, it says without its disk.
  func blockSyncs() { state.withLock { $0.areSyncsBlocked = true } }

  // MARK: - What the server asks for

  nonisolated(nonsending) func read(_ file: String) async throws -> [UInt8]? {
    try await run { [self] in
      guard let file = try existingFile(file) else { return nil }
      let bytes = try file.contents()
      state.withLock { $0.lastRead = (file.path, bytes.count) }
      return bytes
    }
  }

  nonisolated(nonsending) func append(_ bytes: [UInt8], to file: String) async throws {
    try await run { [self] in try openOrCreate(file).append(bytes) }
  }

  nonisolated(nonsending) func cut(_ file: String, to length: Int) async throws {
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
      // Of a file that is not there, nothing is missing on the disk.
      guard let file = try existingFile(file) else { return }
      let start = MonotonicClock.nanoseconds
      try file.sync()
      try journal?.didSync(file)
      let time = MonotonicClock.nanoseconds - start
      state.withLock { $0.statistics.add(time, serving: 1) }
    }
  }

  nonisolated(nonsending) func replace(_ file: String, with draft: String) async throws {
    try await run { [self] in
      guard let renamed = try existingFile(draft) else {
        throw StorageError.missing(file: try url(draft).path)
      }
      let (old, new) = (try url(draft), try url(file))
      try journal?.willReplace(file, with: draft)
      try DurableFile.rename(old, to: new)
      files[draft] = nil
      files[file] = renamed
    }
  }

  nonisolated(nonsending) func syncFolder() async throws {
    try await run { [self] in
      try DurableFile.sync(directory: folder)
      try journal?.didSyncFolder()
    }
  }

  // MARK: - On the worker's thread

  /// Waits until the worker has done it. Nothing comes between the call and its place in the
  /// worker's queue: a server may have many calls under way, and they must not change places.
  nonisolated(nonsending) private func run<Result: Sendable>(
    _ body: @escaping @Sendable () throws -> Result
  ) async throws -> Result {
    try await withCheckedThrowingContinuation { continuation in
      worker.run { [self] in
        let result = Swift.Result {
          if let failure = state.withLock({ $0.failure }) { throw failure }
          return try body()
        }
        // Before the server hears of it: nothing that it does then may leave any more.
        if case .failure(let error) = result { fail(error) }
        continuation.resume(with: result)
      }
    }
  }

  private func url(_ name: String) throws(StorageError) -> URL {
    // What begins with a dot is the host's.
    guard !name.isEmpty, !name.hasPrefix("."), !name.contains(where: { "/\0".contains($0) }) else {
      throw .invalidFileName(name)
    }
    return folder.appendingPathComponent(name)
  }

  /// The file, if there is one of this name.
  private func existingFile(_ name: String) throws -> DurableFile? {
    if let file = files[name] { return file }
    let url = try url(name)
    guard files.count < Self.maxFileCount else {
      throw StorageError.tooManyFiles(folder: folder.path)
    }
    let file = try DurableFile(existing: url)
    files[name] = file
    return file
  }

  /// The file, which begins here if there is none of this name.
  private func openOrCreate(_ name: String) throws -> DurableFile {
    if let file = try existingFile(name) { return file }
    let file = try DurableFile(url(name))
    try journal?.didCreate(file, as: name)
    files[name] = file
    return file
  }
}
