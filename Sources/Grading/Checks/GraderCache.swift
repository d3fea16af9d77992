internal import Foundation
internal import Platform
internal import Synchronization

/// An on-disk cache for expensive values that depend only on the graders, such as test cases.
///
/// Each step is graded in a new process, which would otherwise have to recompute these values. The
/// cache is stored beside the runner and expires when the runner is rebuilt. If the cache can't be
/// read or written, grading is slower but still correct.
package enum GraderCache {
  private static let executable = Mutex<String?>(nil)

  /// Turns the cache on. While it's off, as in unit tests, values are computed every time.
  package static func enable(besideExecutable path: String?) { executable.withLock { $0 = path } }

  /// Returns the cached value called `name`, computing and storing it if necessary.
  ///
  /// `compute` must be deterministic and must not call the code under test.
  package static func value<Value: Codable>(named name: String, _ compute: () throws -> Value)
    rethrows -> Value
  {
    guard let path = executable.withLock({ $0 }) else { return try compute() }
    return try value(named: name, besideExecutable: path, compute)
  }

  static func value<Value: Codable>(
    named name: String, besideExecutable path: String, _ compute: () throws -> Value
  ) rethrows -> Value {
    guard let stamp = FileStamp.stamp(forFile: path) else { return try compute() }
    let header = Data("\(stamp)\n".utf8)
    let file = URL(fileURLWithPath: "\(path).cache/\(name)")
    if let data = try? Data(contentsOf: file), data.starts(with: header),
      let value = try? JSONDecoder().decode(Value.self, from: Data(data.dropFirst(header.count)))
    {
      return value
    }
    let value = try compute()
    try? FileManager.default.createDirectory(
      at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
    try? (header + JSONEncoder().encode(value)).write(to: file, options: .atomic)
    return value
  }
}
