public import Foundation

/// A file that is written at its end, and that says when what was written is on the disk.
///
/// Used by one thread at a time. After an error the end of the file is unknown: open the file anew
/// before trusting it. A second fsync may well succeed although the pages that the first one could
/// not write are lost.
public final class DurableFile: Sendable {
  public let path: String
  private let descriptor: Int32

  /// Opens the file for reading and appending.
  ///
  /// - Parameter isNew: an earlier file of this name is emptied.
  public init(_ file: URL, truncating: Bool = false) throws(SystemError) {
    path = file.path
    let flags = O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC | (truncating ? O_TRUNC : 0)
    descriptor = open(path, flags, 0o644)
    guard descriptor >= 0 else { throw .last("opening \(path)") }
  }

  /// Opens the file only if it is there.
  ///
  /// - Returns: nil where there is no such file.
  public init?(existing file: URL) throws(SystemError) {
    path = file.path
    descriptor = open(path, O_RDWR | O_APPEND | O_CLOEXEC)
    guard descriptor >= 0 else {
      if errno == ENOENT { return nil }
      throw .last("opening \(path)")
    }
  }

  deinit { close(descriptor) }

  /// How many bytes the file has.
  public var size: Int {
    get throws(SystemError) {
      let end = lseek(descriptor, 0, SEEK_END)
      guard end >= 0 else { throw .last("reading \(path)") }
      return Int(end)
    }
  }

  /// The number by which the file system knows the file, whatever its name is.
  public var inode: Int {
    get throws(SystemError) {
      var status = stat()
      guard fstat(descriptor, &status) == 0 else { throw .last("reading \(path)") }
      return Int(truncatingIfNeeded: status.st_ino)
    }
  }

  /// Everything in the file.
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

  /// Writes all of `bytes` at the end. They are on the disk only after `synchronize`.
  public func append(_ bytes: [UInt8]) throws(SystemError) {
    var count = 0
    while count < bytes.count {
      let written = bytes.withUnsafeBytes {
        write(descriptor, $0.baseAddress! + count, $0.count - count)
      }
      if written < 0, errno == EINTR { continue }
      guard written > 0 else { throw .last("writing \(path)") }
      count += written
    }
  }

  /// Cuts the file after so many bytes.
  public func truncate(to size: Int) throws(SystemError) {
    guard ftruncate(descriptor, off_t(size)) == 0 else { throw .last("cutting \(path)") }
  }

  /// Returns once the disk holds what was written.
  ///
  /// On macOS `fsync` ends where the drive's own cache begins; F_FULLFSYNC goes on to the platter.
  /// File systems that have no such call refuse it with errors of their own: ENOTTY on external
  /// drives, ENOTSUP on the network. They get the plain one. An error about the data stands: a
  /// second call may succeed although the data is lost.
  public func sync() throws(SystemError) {
    while true {
      #if canImport(Darwin)
        if fcntl(descriptor, F_FULLFSYNC) == 0 { return }
        if ![EINTR, EIO, ENOSPC, EDQUOT].contains(errno), fsync(descriptor) == 0 { return }
      #else
        if fdatasync(descriptor) == 0 { return }
      #endif
      guard errno == EINTR else { throw .last("synchronizing \(path)") }
    }
  }

  /// Returns once the disk knows the names of the files in `folder`.
  public static func sync(directory: URL) throws(SystemError) {
    let descriptor = open(directory.path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw .last("opening \(directory.path)") }
    defer { close(descriptor) }
    #if canImport(Darwin)
      // A plain fsync stops at the drive's cache. It's the fallback, as it is for files.
      if fcntl(descriptor, F_FULLFSYNC) == 0 { return }
      if [EIO, ENOSPC, EDQUOT].contains(errno) { throw .last("synchronizing \(directory.path)") }
    #endif
    // Some file systems will not synchronize a folder; then its names need no help.
    guard fsync(descriptor) == 0 || errno == EINVAL || errno == ENOTSUP else {
      throw .last("synchronizing \(directory.path)")
    }
  }

  /// Makes a folder, and those that it stands in, unless it is there. Returns once the disk knows
  /// its name: without it, what is in the folder is lost, too.
  public static func createDirectory(_ folder: URL) throws(SystemError) {
    let parent = folder.deletingLastPathComponent()
    var isMade = mkdir(folder.path, 0o755) == 0
    if !isMade, errno == ENOENT, folder.pathComponents.count > 1 {
      try createDirectory(parent)
      isMade = mkdir(folder.path, 0o755) == 0
    }
    guard isMade || errno == EEXIST else { throw .last("making the folder \(folder.path)") }
    // Also for a folder that is there: whoever made it may have ended before this line. A folder
    // that this process may not read cannot be synchronized.
    if access(parent.path, R_OK) == 0 { try sync(directory: parent) }
  }

  /// Gives a file another name, in place of the file that had it.
  public static func rename(_ file: URL, to name: URL) throws(SystemError) {
    guard Foundation.rename(file.path, name.path) == 0 else { throw .last("renaming \(file.path)") }
  }

  /// Writes a file anew, so that a crash leaves the old one or the whole new one: `write` fills a
  /// draft, which then gets the file's name.
  @discardableResult
  public static func replace(
    _ name: String, in folder: URL, by write: (DurableFile) throws -> Void
  ) throws -> DurableFile {
    let draft = folder.appendingPathComponent(name + ".new")
    let file = try DurableFile(draft, truncating: true)
    try write(file)
    try file.sync()
    try rename(draft, to: folder.appendingPathComponent(name))
    try sync(directory: folder)
    return file
  }
}
