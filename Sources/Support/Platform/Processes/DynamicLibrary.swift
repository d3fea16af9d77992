internal import Foundation

public enum DynamicLibrary {
  /// The loader's error message for a library that couldn't be loaded.
  public struct LoadError: Error, CustomStringConvertible {
    public let description: String
  }

  /// Loads a library and keeps it loaded until the process exits.
  ///
  /// All symbols are bound immediately, so a missing symbol throws now instead of crashing later.
  public static func load(_ path: String) throws(LoadError) {
    guard dlopen(path, RTLD_NOW | RTLD_LOCAL) == nil else { return }
    throw LoadError(description: dlerror().map { String(cString: $0) } ?? "can't load \(path)")
  }

  #if os(Linux)
    /// The path of the Swift runtime that this process uses, or nil if it's linked statically.
    public static var swiftRuntimePath: String? {
      // `String(contentsOfFile:)` stops at the first short read, and so misses most of this file.
      let file = try? FileHandle(forReadingFrom: URL(fileURLWithPath: "/proc/self/maps"))
      let mappings = String(decoding: (try? file?.readToEnd()) ?? Data(), as: UTF8.self)
      guard let name = mappings.range(of: "/libswiftCore.so\n") else { return nil }
      let line = mappings[mappings.lineRange(for: name)].dropLast()
      return String(line.drop { $0 != "/" })
    }
  #endif
}
