internal import Foundation

/// Detects changes to files from their metadata, without reading them.
public enum FileStamp {
  /// Returns a string that changes whenever the file does, or nil if there is no regular file.
  public static func stamp(forFile path: String) -> String? {
    guard let info = status(ofFile: path) else { return nil }
    return "\(path) \(info.st_ino) \(info.st_size) \(info.modified.tv_sec) \(info.modified.tv_nsec)"
  }

  /// Returns when a file was last modified, as the time since 1970.
  package static func modificationTime(ofFile path: String) -> Duration? {
    status(ofFile: path).map { .seconds($0.modified.tv_sec) + .nanoseconds($0.modified.tv_nsec) }
  }

  /// Returns when a file was last saved. One that's dated in the future counts from its arrival.
  package static func saveTime(ofFile path: String) -> Duration? {
    guard let info = status(ofFile: path) else { return nil }
    return [info.modified, info.changed].map { .seconds($0.tv_sec) + .nanoseconds($0.tv_nsec) }
      .min()
  }

  /// Returns a file's size in bytes, or nil if there is no regular file.
  package static func size(ofFile path: String) -> Int? {
    status(ofFile: path).map { Int($0.st_size) }
  }

  private static func status(ofFile path: String) -> stat? {
    var info: stat = stat()
    return stat(path, &info) == 0 && info.st_mode & S_IFMT == S_IFREG ? info : nil
  }

  /// Returns the stamps of all files in a directory and its subdirectories, sorted by path.
  public static func stamps(inDirectory directory: String) -> [String] {
    paths(inDirectory: directory).compactMap(stamp)
  }

  /// Returns the sorted paths of everything in a directory and its subdirectories.
  ///
  /// Hidden files and folders are skipped, since editors write them even if you only read a file.
  package static func paths(inDirectory directory: String) -> [String] {
    let paths = (try? FileManager.default.subpathsOfDirectory(atPath: directory)) ?? []
    return paths.filter { !"/\($0)".contains("/.") }.sorted().map { "\(directory)/\($0)" }
  }
}

extension stat {
  fileprivate var modified: timespec {
    #if canImport(Darwin)
      st_mtimespec
    #else
      st_mtim
    #endif
  }

  fileprivate var changed: timespec {
    #if canImport(Darwin)
      st_ctimespec
    #else
      st_ctim
    #endif
  }
}
