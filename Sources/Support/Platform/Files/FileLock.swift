public import Foundation

/// An interprocess lock, held until it's deallocated or the process exits for any reason.
public final class FileLock: Sendable {
  private let descriptor: Int32

  /// Acquires the lock, or returns nil if another process holds it.
  ///
  /// - Throws: An error if the lock file can't be created.
  public init?(_ file: URL) throws(SystemError) {
    descriptor = open(file.path, O_CREAT | O_RDWR | O_CLOEXEC, 0o644)
    guard descriptor >= 0 else { throw .last("opening \(file.path)") }
    // Every property is initialized by now, so `deinit` closes the file even if `flock` fails.
    guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else { return nil }
  }

  deinit {
    // Unlock explicitly. Between fork and exec, a child process has a copy of every descriptor, so
    // closing ours might not release the lock.
    flock(descriptor, LOCK_UN)
    close(descriptor)
  }

  /// Acquires the lock and holds it until the process exits.
  ///
  /// - Returns: False if another process holds the lock or the file can't be created.
  public static func holdUntilExit(_ file: URL) -> Bool {
    guard let lock = try? FileLock(file) else { return false }
    _ = Unmanaged.passRetained(lock)
    return true
  }
}
