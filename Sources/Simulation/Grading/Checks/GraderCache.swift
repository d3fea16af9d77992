package import Foundation
internal import Platform

/// An on-disk cache for expensive values that depend only on the graders, such as test cases.
///
/// Each step is graded in a new process, which would otherwise have to recompute these values. The
/// cache is stored beside the runner. If it can't be read or written, grading is slower but still
/// correct.
///
/// In a full build, every edit to the learner's code relinks the runner, so the cache is keyed on
/// the graders' object files instead. Their sources wouldn't do, because those can change during or
/// after a build, and an old runner would then store its values under the new key.
package struct GraderCache: Sendable {
  private static let current: Locked<GraderCache?> = Locked(nil)

  private let runner: URL
  private let modules: [String]
  /// The runner's identity when it started. It may be relinked while it runs.
  private let runnerStamp: String
  private let linkTime: Duration

  /// - Parameter modules: Every module that the cached values can depend on.
  package init?(runner path: String, modules: [String]) {
    runner = URL(fileURLWithPath: path).realPath
    guard let stamp = FileStamp.stamp(forFile: runner.path),
      let time = FileStamp.modificationTime(ofFile: runner.path)
    else { return nil }
    (self.modules, runnerStamp, linkTime) = (modules, stamp, time)
  }

  /// Makes this the process's cache. Without one, as in unit tests, values are computed every time.
  package func enable() { Self.current.withLock { $0 = self } }

  /// Returns the cached value called `name`, computing and storing it if necessary.
  ///
  /// `compute` must be deterministic and must not call the code under test.
  package static func value<Value: Codable>(named name: String, _ compute: () throws -> Value)
    rethrows -> Value
  {
    guard let cache = current.value else { return try compute() }
    return try cache.value(named: name, compute)
  }

  func value<Value: Codable>(named name: String, _ compute: () throws -> Value) rethrows -> Value {
    let header: Data = Data("\(objectDigest ?? runnerStamp)\n".utf8)
    // The name of a runner's copy only adds an extension.
    let file: URL = URL(fileURLWithPath: "\(runner.deletingPathExtension().path).cache/\(name)")
    if let data = try? Data(contentsOf: file), data.starts(with: header),
      let value = try? JSONDecoder().decode(Value.self, from: Data(data.dropFirst(header.count)))
    {
      return value
    }
    let value: Value = try compute()
    try? FileManager.default.createDirectory(
      at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
    try? (header + JSONEncoder().encode(value)).write(to: file, options: .atomic)
    return value
  }

  /// Identifies the modules' object files, unless some are missing or newer than the runner.
  private var objectDigest: String? {
    var stamps: [String] = []
    for module in modules {
      let files: [String] = Self.objectFiles(of: module, beside: runner)
      guard !files.isEmpty else { return nil }
      for file in files {
        guard let stamp = FileStamp.stamp(forFile: file),
          let time = FileStamp.modificationTime(ofFile: file), time < linkTime
        else { return nil }
        stamps.append(stamp)
      }
    }
    return ContentHash.digest(of: stamps)
  }

  /// Returns a module's object files, given a runner that was built along with it.
  ///
  /// Swift Build makes one object file for a module, and the native build system makes a folder.
  package static func objectFiles(of module: String, beside runner: URL) -> [String] {
    let base: String = "\(runner.deletingLastPathComponent().path)/\(module)"
    if FileStamp.stamp(forFile: "\(base).o") != nil { return ["\(base).o"] }
    let names: [String]? = try? FileManager.default.contentsOfDirectory(atPath: "\(base).build")
    return (names ?? []).filter { $0.hasSuffix(".o") }.sorted().map { "\(base).build/\($0)" }
  }
}
