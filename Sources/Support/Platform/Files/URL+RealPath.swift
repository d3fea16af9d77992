public import Foundation

extension URL {
  /// The URL with all symbolic links resolved. The compiler reports paths in this form.
  ///
  /// Foundation's own methods drop the `/private` from `/private/tmp` on macOS, so a path inside
  /// the workbook would no longer start with the workbook's path.
  public var realPath: URL {
    guard let path = realpath(path, nil) else {
      // The file doesn't exist yet, but its parent directory might.
      return parent?.realPath.appendingPathComponent(lastPathComponent) ?? self
    }
    defer { free(path) }
    return URL(fileURLWithPath: String(cString: path))
  }

  /// The file URL without its last component, or nil for the root directory.
  ///
  /// Use this to walk up a path. On macOS 15, `deletingLastPathComponent()` turns `/` into `/..`,
  /// and that into `/../..`, so a loop around it never ends.
  package var parent: URL? {
    let names = path.unicodeScalars.split(separator: "/").map(String.init)
    guard !names.isEmpty else { return nil }
    return URL(fileURLWithPath: "/" + names.dropLast().joined(separator: "/"), isDirectory: true)
  }
}
