internal import Foundation

/// Detects changes to files from their metadata, without reading them.
public enum FileStamp {
  /// Returns a string that changes whenever the file does, or nil if there is no regular file.
  public static func stamp(forFile path: String) -> String? {
    var info = stat()
    guard stat(path, &info) == 0, info.st_mode & S_IFMT == S_IFREG else { return nil }
    #if canImport(Darwin)
      let time = info.st_mtimespec
    #else
      let time = info.st_mtim
    #endif
    return "\(path) \(info.st_ino) \(info.st_size) \(time.tv_sec) \(time.tv_nsec)"
  }

  /// Returns the stamps of all files in a directory and its subdirectories, sorted by path.
  ///
  /// Hidden files and folders are skipped, since editors write them even if you only read a file.
  public static func stamps(inDirectory directory: String) -> [String] {
    let paths = (try? FileManager.default.subpathsOfDirectory(atPath: directory)) ?? []
    return paths.filter { !"/\($0)".contains("/.") }.sorted()
      .compactMap { stamp(forFile: "\(directory)/\($0)") }
  }
}
