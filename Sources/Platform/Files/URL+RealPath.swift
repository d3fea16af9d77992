public import Foundation

extension URL {
  /// The URL with all symbolic links resolved. The compiler reports paths in this form.
  ///
  /// Foundation's own methods drop the `/private` from `/private/tmp` on macOS, so a path inside
  /// the workbook would no longer start with the workbook's path.
  public var realPath: URL {
    guard let path = realpath(path, nil) else {
      // The file doesn't exist yet, but its parent directory might.
      let parent = deletingLastPathComponent()
      return parent.path == self.path
        ? self : parent.realPath.appendingPathComponent(lastPathComponent)
    }
    defer { free(path) }
    return URL(fileURLWithPath: String(cString: path))
  }
}
