internal import Commands
internal import Foundation
internal import Lab
internal import Platform

/// A chapter's mistakes and variants as types of one module, so that one build serves them all.
///
/// `Package.swift` takes the module in where `ENTRIES` names it. What has not changed is not
/// written again, so it is not built again.
struct EntryModule: Sendable {
  let name: String
  let surroundings: Surroundings

  private static let place = ".build/entries"
  private var folder: URL { surroundings.url("\(Self.place)/\(name)") }

  /// Keeps other processes from these builds for as long as this one lives.
  ///
  /// - Throws: `Trouble` where another one is at it.
  static func reserveAll(in surroundings: Surroundings) throws {
    let folder = surroundings.url(place)
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    guard FileLock.take(folder.appendingPathComponent("certify.lock")) else {
      throw Trouble("Another 'certify' is running in this workbook. Wait for it, or end it.")
    }
  }

  /// Builds a runner that has all `entries` in it but those that do not compile.
  ///
  /// - Parameter isOptimized: whether the checks are optimized as well. That takes minutes the
  ///   first time, and a folder of its own.
  /// - Returns: where it is, and the error of each entry that it leaves out, by name.
  func build(
    _ entries: [Entry], isOptimized: Bool
  ) async throws -> (runner: URL, errors: [String: String]) {
    var environment = surroundings.environment
    environment["ENTRIES"] = name
    environment["OPTIMIZED"] = isOptimized ? "1" : nil
    let builder = Builder(
      root: surroundings.root, screen: surroundings.screen, environment: environment,
      executable: isOptimized ? nil : surroundings.executable,
      place: isOptimized ? ".build/optimized" : ".build")
    var errors: [String: String] = [:]
    while true {
      let files = Dictionary(
        uniqueKeysWithValues: entries.filter { errors[$0.name] == nil }
          .map { ("\($0.holderName).swift", $0) })
      try write(files.mapValues(\.text))
      switch try await builder.build("entries") {
      case .success(let runner): return (runner, errors)
      case .failure(let log):
        let known = errors.count
        for error in log.errors {
          guard let entry = files[String(error.file.split(separator: "/").last ?? "")],
            errors[entry.name] == nil
          else { continue }
          errors[entry.name] = error.message + entry.line(error.line)
        }
        guard errors.count > known else {
          throw Trouble(
            "The workbook does not build: \(log.errors.first?.head ?? log.lines.last ?? "")")
        }
      }
    }
  }

  /// Makes `files` what the folder holds.
  private func write(_ files: [String: String]) throws {
    let manager = FileManager.default
    try manager.createDirectory(at: folder, withIntermediateDirectories: true)
    for name in try manager.contentsOfDirectory(atPath: folder.path) where files[name] == nil {
      try manager.removeItem(at: folder.appendingPathComponent(name))
    }
    for (name, text) in files {
      let (file, data) = (folder.appendingPathComponent(name), Data(text.utf8))
      if (try? Data(contentsOf: file)) != data { try data.write(to: file, options: .atomic) }
    }
  }
}

/// A learner's files under names of their own, and how far they are graded.
struct Entry: Sendable {
  let name: String
  /// By path, as they would stand in the learner's place.
  let files: [String: String]
  let chapter: Chapter
  /// They judge in this order, up to the first one that refuses it.
  let steps: [Step]
  /// How many more clusters the last step plays than it always does.
  var runs = 0

  /// The class by whose name the runner finds the entry's `State`.
  var holderName: String { "Entry" + suffix }
  private var suffix: String {
    "_" + String(name.map { $0.isLetter || $0.isNumber ? $0 : "_" })
  }

  /// All files in one, with each type that they declare renamed, and the class that holds `State`.
  var text: String {
    let text = files.sorted { $0.key < $1.key }.map(\.value).joined(separator: "\n")
    return Set(text.split(separator: "\n").compactMap(Self.declaredType))
      .reduce(text) { $0.replacing(word: $1, with: $1 + suffix) } + """

        public final class \(holderName): StateHolder {
          public static var state: Any { State\(suffix).self }
        }

        """
  }

  /// The type that a line declares, outside of all others.
  private static func declaredType(_ line: Substring) -> String? {
    let words =
      line.split { !($0.isLetter || $0.isNumber || $0 == "_" || $0 == " ") }.first?
      .split(separator: " ") ?? []
    guard line.first.map({ $0.isLetter || $0 == "@" }) == true,
      let keyword = words.firstIndex(where: {
        ["actor", "struct", "enum", "class", "protocol", "typealias"].contains($0)
      }), keyword + 1 < words.count, words[0] != "import"
    else { return nil }
    return String(words[keyword + 1])
  }

  /// A line of `text`, to be shown behind an error.
  fileprivate func line(_ number: Int) -> String {
    let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
    return lines.indices.contains(number - 1)
      ? ", in: " + lines[number - 1].trimmed : ""
  }
}

extension String {
  /// Replaces `word` where it is no part of a longer one.
  fileprivate func replacing(word: String, with other: String) -> String {
    func goesOn(_ character: Character?) -> Bool {
      character.map { $0.isLetter || $0.isNumber || $0 == "_" } ?? false
    }
    let parts = components(separatedBy: word)
    return zip(parts, parts.dropFirst()).reduce(into: parts[0]) { text, pair in
      text += (goesOn(pair.0.last) || goesOn(pair.1.first) ? word : other) + pair.1
    }
  }
}
