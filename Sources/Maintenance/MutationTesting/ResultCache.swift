internal import Foundation
internal import Synchronization

/// A persistent cache of the results from one version of the graders.
///
/// Each result is appended to a file as soon as it's known, so an interrupted run loses nothing.
final class ResultCache<Value: Codable & Sendable>: Sendable {
  private struct Record: Codable {
    let key: String
    let value: Value
  }

  /// How many versions to keep, so that undoing a grader edit doesn't require regrading.
  private static var maxVersions: Int { 8 }

  private let state: Mutex<(values: [String: Value], file: FileHandle)>

  /// Opens the cache for `version` in `folder`, and deletes the least recently written versions.
  init(folder: URL, version: String) throws {
    let manager = FileManager.default
    try manager.createDirectory(at: folder, withIntermediateDirectories: true)
    let url = folder.appendingPathComponent("\(version).jsonl")
    let oldFiles = try manager.contentsOfDirectory(atPath: folder.path)
      .filter { $0 != url.lastPathComponent }.map { "\(folder.path)/\($0)" }
      .map { ($0, try manager.attributesOfItem(atPath: $0)[.modificationDate] as? Date) }
      .sorted { $0.1 ?? .distantPast > $1.1 ?? .distantPast }.map(\.0)
    for path in oldFiles.dropFirst(Self.maxVersions - 1) { try manager.removeItem(atPath: path) }
    if !manager.fileExists(atPath: url.path) { try Data().write(to: url) }
    let decoder = JSONDecoder()
    // A line truncated by a crash doesn't decode, and its result is computed again.
    let records = try String(decoding: Data(contentsOf: url), as: UTF8.self)
      .components(separatedBy: "\n")
      .compactMap { try? decoder.decode(Record.self, from: Data($0.utf8)) }
    let file = try FileHandle(forWritingTo: url)
    try file.seekToEnd()
    state = Mutex((Dictionary(records.map { ($0.key, $0.value) }) { _, last in last }, file))
  }

  subscript(key: String) -> Value? { state.withLock { $0.values[key] } }

  func store(_ value: Value, for key: String) throws {
    // The newline comes first, in case the previous line was truncated.
    let line = Data("\n".utf8) + (try JSONEncoder().encode(Record(key: key, value: value)))
    try state.withLock { state in
      state.values[key] = value
      try state.file.write(contentsOf: line)
    }
  }
}
