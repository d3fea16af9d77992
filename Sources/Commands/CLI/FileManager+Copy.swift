package import Foundation

extension FileManager {
  /// Copies a file, link, or folder. The current user owns the copy, and can write to it.
  ///
  /// Foundation's own method also copies the owner, which on Linux fails for another user's files.
  package func copyAsCurrentUser(_ source: URL, to destination: URL) throws {
    let attributes = try attributesOfItem(atPath: source.path)
    switch attributes[.type] as? FileAttributeType {
    case .typeSymbolicLink?:
      let target = try destinationOfSymbolicLink(atPath: source.path)
      return try createSymbolicLink(atPath: destination.path, withDestinationPath: target)
    case .typeDirectory?:
      try createDirectory(at: destination, withIntermediateDirectories: false)
      for name in try contentsOfDirectory(atPath: source.path) {
        try copyAsCurrentUser(
          source.appendingPathComponent(name), to: destination.appendingPathComponent(name))
      }
    case .typeRegular?:
      try Data(contentsOf: source).write(to: destination, options: .withoutOverwriting)
    default:
      // Sockets and pipes have no contents.
      return
    }
    guard let permissions = (attributes[.posixPermissions] as? NSNumber)?.intValue else { return }
    try setAttributes(
      [.posixPermissions: (permissions & 0o777) | 0o600], ofItemAtPath: destination.path)
  }
}
