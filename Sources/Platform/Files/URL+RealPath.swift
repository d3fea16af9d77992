public import Foundation

extension URL {
  /// The same place without symbolic links on the way, as the compiler names its files.
  ///
  /// Foundation's own ways to this leave out the first folder of `/private/tmp` on macOS, and then
  /// a path in the workbook does not begin with the workbook's.
  public var realPath: URL {
    guard let path = realpath(path, nil) else {
      // It is not there yet. What it will stand in may be.
      let folder = deletingLastPathComponent()
      return folder.path == self.path
        ? self : folder.realPath.appendingPathComponent(lastPathComponent)
    }
    defer { free(path) }
    return URL(fileURLWithPath: String(cString: path))
  }
}
