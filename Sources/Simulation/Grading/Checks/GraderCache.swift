internal import Foundation
internal import Platform
internal import Synchronization

/// An on-disk cache for expensive values that depend only on the graders, such as test cases.
///
/// Each step is graded in a new process, which would otherwise have to recompute these values. The
/// cache is stored beside the runner and expires when the graders are rebuilt. If the cache can't be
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
    guard let stamp = graderStamp(for: path) ?? FileStamp.stamp(forFile: path) else {
      return try compute()
    }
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

  /// Returns a stamp that survives the relinking that follows each edit to the learner's code.
  ///
  /// It's nil if there are no object files beside the runner, or if the runner is older than one.
  private static func graderStamp(for executable: String) -> String? {
    let manager = FileManager.default
    func paths(in folder: String) -> [String] {
      ((try? manager.contentsOfDirectory(atPath: folder)) ?? []).sorted().map { "\(folder)/\($0)" }
    }
    func date(_ path: String) -> Date? {
      try? manager.attributesOfItem(atPath: path)[.modificationDate] as? Date
    }
    let folder = URL(fileURLWithPath: executable).deletingLastPathComponent().path
    // The native build system makes a folder for each module, and Swift Build makes one object.
    let objects = paths(in: folder).filter { path in
      !["Chapter", "Runner", "Experiments", "Tests", "Forwarder", "workbook"]
        .contains(where: path.dropFirst(folder.count).contains)
    }.flatMap { $0.hasSuffix(".build") ? paths(in: $0) : [$0] }.filter { $0.hasSuffix(".o") }
    guard let linked = date(executable), let newest = objects.compactMap(date).max(),
      newest <= linked
    else { return nil }
    return "\(objects.count) \(newest.timeIntervalSince1970)"
  }
}
