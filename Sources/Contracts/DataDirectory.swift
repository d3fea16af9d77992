/// The directory where a server stores its files.
///
/// Writes go to the operating system's page cache first. A power failure can lose them entirely or
/// keep just a prefix, ending at any byte. Call `sync` to make a file's contents durable, and
/// `syncDirectory` to make the name of a new or replaced file durable.
///
/// Operations take effect in the order they're called, even if the calls overlap.
/// They all throw if the disk fails.
///
/// A file name can't contain a slash or start with a dot.
public protocol DataDirectory: Sendable {
  /// Returns the contents of a file, or nil if it doesn't exist.
  nonisolated(nonsending) func read(_ file: String) async throws -> [UInt8]?

  /// Appends bytes to a file, creating the file if necessary.
  nonisolated(nonsending) func append(_ bytes: [UInt8], to file: String) async throws

  /// Truncates a file to its first `length` bytes, creating an empty file if there is none.
  nonisolated(nonsending) func truncate(_ file: String, to length: Int) async throws

  /// Makes all earlier writes to a file durable, like `fsync`.
  ///
  /// If this throws, some of those writes may be lost permanently. Calling `sync` again doesn't
  /// recover them, even if it succeeds.
  nonisolated(nonsending) func sync(_ file: String) async throws

  /// Renames `source` to `destination`, replacing `destination` if it already exists.
  ///
  /// The rename is atomic: after a power failure, `destination` has its old or its new contents.
  nonisolated(nonsending) func rename(_ source: String, to destination: String) async throws

  /// Makes the directory's file names durable, like calling `fsync` on the directory.
  nonisolated(nonsending) func syncDirectory() async throws
}
