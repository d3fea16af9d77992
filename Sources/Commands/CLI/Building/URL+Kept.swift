internal import Foundation
internal import Platform

extension URL {
  static let keptExtension: String = "kept"

  /// Copies a built program to a name that SwiftPM doesn't know, and returns the copy.
  ///
  /// A linker deletes a program before it writes the new one, so any other build could take away a
  /// runner that's in use. The copy is in the same folder, beside the program's resources.
  ///
  /// A hard link would save space, but macOS is reported to sometimes kill a program that starts
  /// through a new one (https://github.com/rust-lang/cargo/issues/10060).
  func kept(_ pathExtension: String = keptExtension) throws -> URL {
    let destination: URL = appendingPathExtension(pathExtension)
    let temporary: URL = appendingPathExtension(UUID().uuidString)
    defer { unlink(temporary.path) }
    let isCreated: Bool = (try? FileManager.default.copyAsCurrentUser(self, to: temporary)) != nil
    guard isCreated, rename(temporary.path, destination.path) == 0 else {
      throw WorkbookError(
        "Can't copy \(path.escapingControlCharacters). Check that the disk isn't full, and try "
          + "again.")
    }
    return destination
  }
}
