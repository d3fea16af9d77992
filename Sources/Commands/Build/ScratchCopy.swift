internal import Curriculum
internal import Foundation
internal import Lab
internal import Platform

/// A copy of the workbook, kept between runs, in which learners' code is built and run.
///
/// The learner's own folder is only read. What has not changed is not written again, so that the
/// builds here stay incremental.
struct ScratchCopy: Sendable {
  let folder: URL
  private let root: URL

  /// How many there are at most: each has builds of its own, and they need room on the disk.
  private static let most = 6

  /// Takes a copy that no other process uses, and brings it up to date. No other process gets it
  /// before this one has ended.
  ///
  /// - Throws: `Trouble` where all are in use.
  init(of root: URL) throws {
    self.root = root
    let folders = (1...Self.most).map { number in
      root.appendingPathComponent(".build/copy" + (number == 1 ? "" : "-\(number)"))
    }
    let free = try folders.first { folder in
      try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
      return FileLock.take(folder.appendingPathComponent("lock"))
    }
    guard let free else {
      throw Trouble(
        "\(Self.most) other commands look into learners' folders in this workbook. End one first.")
    }
    folder = free
    try synchronize()
  }

  /// Brings everything but the learners' files up to date.
  private func synchronize() throws {
    let manager = FileManager.default
    var wanted: Set<String> = ["Package.swift"]
    for name in ["Sources", "Solutions", "Chapters", "Tests"] {
      for path in manager.enumerator(atPath: root.appendingPathComponent(name).path) ?? .init() {
        if let path = path as? String { wanted.insert("\(name)/\(path)") }
      }
    }
    for path in wanted.sorted() where !Self.isLearners(path) {
      var isFolder: ObjCBool = false
      let from = root.appendingPathComponent(path)
      guard manager.fileExists(atPath: from.path, isDirectory: &isFolder), !isFolder.boolValue
      else { continue }
      try write(try Data(contentsOf: from), to: path)
    }
    for name in ["Sources", "Solutions", "Chapters", "Tests"] {
      let place = folder.appendingPathComponent(name)
      let found = manager.enumerator(atPath: place.path)?.compactMap { $0 as? String } ?? []
      for path in found.map({ "\(name)/\($0)" })
      where !wanted.contains(path) && !Self.isLearners(path) {
        try? manager.removeItem(at: folder.appendingPathComponent(path))
      }
    }
  }

  /// Makes `files` what the learner has written here, and takes away what is not among them.
  func put(_ files: LearnersFiles) throws {
    for path in files.paths(in: folder) where files.data[path] == nil {
      try FileManager.default.removeItem(at: folder.appendingPathComponent(path))
    }
    for (path, data) in files.data { try write(data, to: path) }
  }

  /// Leaves pictures and logs where the workbook itself has them, so that what a command says of
  /// their places is right.
  func shareOutput() throws {
    let manager = FileManager.default
    let (shared, link) = (".workbook", folder.appendingPathComponent(".workbook").path)
    let place = root.appendingPathComponent(shared)
    try manager.createDirectory(at: place, withIntermediateDirectories: true)
    guard (try? manager.destinationOfSymbolicLink(atPath: link)) != place.path else { return }
    try? manager.removeItem(atPath: link)
    try manager.createSymbolicLink(atPath: link, withDestinationPath: place.path)
  }

  private func write(_ data: Data, to path: String) throws {
    let url = folder.appendingPathComponent(path)
    guard (try? Data(contentsOf: url)) != data else { return }
    try FileManager.default.createDirectory(
      at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
    try data.write(to: url, options: .atomic)
  }

  private static func isLearners(_ path: String) -> Bool {
    path.hasPrefix("Chapters/") && path.hasSuffix(".swift")
  }
}

/// What a learner has written, byte for byte: all code in the folders of some chapters, also in
/// files that they have added.
struct LearnersFiles: Hashable, Sendable {
  let chapters: [Chapter]
  /// By path, from the workbook's folder on.
  private(set) var data: [String: Data] = [:]

  /// - Throws: `Trouble` where `folder` is no workbook.
  init(in folder: String, of chapters: [Chapter], from surroundings: Surroundings) throws {
    self.chapters = chapters
    let theirs = try surroundings.workbook(at: folder)
    for path in paths(in: theirs.root) { data[path] = try? Data(contentsOf: theirs.url(path)) }
  }

  /// Texts that stand nowhere yet, by path.
  init(_ texts: [String: String], of chapters: [Chapter]) {
    self.chapters = chapters
    data = texts.mapValues { Data($0.utf8) }
  }

  /// Those of one chapter.
  subscript(chapter: Chapter) -> [String: Data] {
    data.filter { $0.key.hasPrefix("Chapters/\(chapter.folder)/") }
  }

  /// The paths of all code that stands below `root` in the folders of these chapters.
  fileprivate func paths(in root: URL) -> [String] {
    chapters.flatMap { chapter -> [String] in
      let place = "Chapters/\(chapter.folder)"
      let names = FileManager.default.enumerator(atPath: root.appendingPathComponent(place).path)
      return (names?.compactMap { $0 as? String } ?? [])
        // A Mac leaves files such as "._State.swift" on a stick.
        .filter { $0.hasSuffix(".swift") && !"/\($0)".contains("/.") }
        .map { "\(place)/\($0)" }
    }
  }
}

extension Surroundings {
  /// Does something with a learner's code in place of one's own, and follows the learner's files
  /// meanwhile: what is saved there is saved here.
  ///
  /// - Throws: `Trouble` where `folder` is no workbook.
  func visiting<Result>(
    _ folder: String, _ body: (Surroundings) async throws -> Result
  ) async throws -> Result {
    let files = try LearnersFiles(in: folder, of: Curriculum.chapters, from: self)
    let copy = try ScratchCopy(of: root)
    try copy.shareOutput()
    try copy.put(files)
    let following = Task {
      while true {
        try await Task.sleep(for: .milliseconds(500))
        try? copy.put(LearnersFiles(in: folder, of: Curriculum.chapters, from: self))
      }
    }
    defer { following.cancel() }
    return try await body(at(copy.folder, on: screen.showing(folder)))
  }
}
