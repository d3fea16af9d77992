public import Foundation

/// An append-only file with explicit control over durability.
///
/// Use it from one thread at a time. After an error, the end of the file is in an unknown state, so
/// reopen the file before using it again. In particular, retrying a failed fsync can succeed even
/// though the dirty pages have been lost.
public final class DurableFile: Sendable {
  public let path: String
  private let descriptor: Int32

  /// Opens or creates a file for reading and appending, optionally discarding its contents.
  public init(_ file: URL, truncating: Bool = false) throws(SystemError) {
    path = file.path
    let flags = O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC | (truncating ? O_TRUNC : 0)
    descriptor = open(path, flags, 0o644)
    guard descriptor >= 0 else { throw .last("opening \(path)") }
  }

  /// Opens an existing file, or returns nil if the file doesn't exist.
  public init?(existing file: URL) throws(SystemError) {
    path = file.path
    descriptor = open(path, O_RDWR | O_APPEND | O_CLOEXEC)
    guard descriptor >= 0 else {
      if errno == ENOENT { return nil }
      throw .last("opening \(path)")
    }
  }

  deinit { close(descriptor) }

  /// The size of the file in bytes.
  public var size: Int {
    get throws(SystemError) {
      let end = lseek(descriptor, 0, SEEK_END)
      guard end >= 0 else { throw .last("reading \(path)") }
      return Int(end)
    }
  }

  /// The inode number, which identifies the file even after it's renamed.
  public var inode: Int {
    get throws(SystemError) {
      var status = stat()
      guard fstat(descriptor, &status) == 0 else { throw .last("reading \(path)") }
      return Int(truncatingIfNeeded: status.st_ino)
    }
  }

  public func contents() throws(SystemError) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: try size)
    var count = 0
    while count < bytes.count {
      let read = bytes.withUnsafeMutableBytes {
        pread(descriptor, $0.baseAddress! + count, $0.count - count, off_t(count))
      }
      if read < 0, errno == EINTR { continue }
      guard read >= 0 else { throw .last("reading \(path)") }
      if read == 0 { break }
      count += read
    }
    bytes.removeLast(bytes.count - count)
    return bytes
  }

  /// Appends all of `bytes`. They aren't durable until `sync()` returns.
  public func append(_ bytes: [UInt8]) throws(SystemError) {
    var count = 0
    while count < bytes.count {
      let written = bytes.withUnsafeBytes {
        write(descriptor, $0.baseAddress! + count, $0.count - count)
      }
      if written < 0, errno == EINTR { continue }
      guard written > 0 else {
        let error = SystemError.last("writing \(path)")
        // Remove the partial write, which would keep a full disk full.
        try? truncate(to: size - count)
        throw error
      }
      count += written
    }
  }

  public func truncate(to size: Int) throws(SystemError) {
    guard ftruncate(descriptor, off_t(size)) == 0 else { throw .last("truncating \(path)") }
  }

  /// Makes everything written so far durable.
  public func sync() throws(SystemError) {
    guard Self.flush(descriptor, includingMetadata: false) else { throw .last("syncing \(path)") }
  }

  /// Makes the entries of a directory durable.
  public static func sync(directory: URL) throws(SystemError) {
    let descriptor = open(directory.path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw .last("opening \(directory.path)") }
    defer { close(descriptor) }
    // Some file systems don't need a directory to be synced, and reject the call.
    guard flush(descriptor, includingMetadata: true) || errno == EINVAL || errno == ENOTSUP else {
      throw .last("syncing \(directory.path)")
    }
  }

  /// Flushes a descriptor to stable storage. On failure, it returns false and leaves `errno` set.
  private static func flush(_ descriptor: Int32, includingMetadata: Bool) -> Bool {
    repeat {
      #if canImport(Darwin)
        // On macOS, only F_FULLFSYNC flushes the drive's own cache. Fall back to fsync where
        // F_FULLFSYNC is unsupported (ENOTTY on external drives, ENOTSUP on network volumes). Never
        // fall back after a data error, because fsync could succeed even though the data is lost.
        if fcntl(descriptor, F_FULLFSYNC) == 0 { return true }
        if ![EINTR, EIO, ENOSPC, EDQUOT].contains(errno), fsync(descriptor) == 0 { return true }
      #else
        if (includingMetadata ? fsync(descriptor) : fdatasync(descriptor)) == 0 { return true }
      #endif
    } while errno == EINTR
    return false
  }

  /// Creates a directory and any missing parents, and fsyncs its parent directory.
  ///
  /// Without that fsync, a crash could lose the new directory and everything in it.
  public static func createDirectory(_ directory: URL) throws(SystemError) {
    guard let parent = directory.parent else { return }
    var isCreated = mkdir(directory.path, 0o755) == 0
    if !isCreated, errno == ENOENT {
      try createDirectory(parent)
      isCreated = mkdir(directory.path, 0o755) == 0
    }
    guard isCreated || errno == EEXIST else { throw .last("creating directory \(directory.path)") }
    // Fsync even if the directory already existed, because the process that created it might have
    // crashed before its own fsync. Skip an unreadable parent, which can't be opened for an fsync.
    if access(parent.path, R_OK) == 0 { try sync(directory: parent) }
  }

  /// Renames a file, atomically replacing any file that already has the new name.
  public static func rename(_ file: URL, to name: URL) throws(SystemError) {
    guard Foundation.rename(file.path, name.path) == 0 else { throw .last("renaming \(file.path)") }
  }

  /// Replaces a file atomically, so a crash leaves either the old file or the complete new one.
  ///
  /// `write` fills a temporary file, which is then synced and renamed.
  @discardableResult
  public static func replace(
    _ name: String, in folder: URL, write: (DurableFile) throws -> Void
  ) throws -> DurableFile {
    let temporary = folder.appendingPathComponent(name + ".new")
    let file = try DurableFile(temporary, truncating: true)
    do { try write(file) } catch {
      unlink(temporary.path)
      throw error
    }
    try file.sync()
    try rename(temporary, to: folder.appendingPathComponent(name))
    try sync(directory: folder)
    return try DurableFile(folder.appendingPathComponent(name))
  }
}
