import Curriculum
import Foundation
import Grading
import Platform
import Simulator
import Testing

@testable import CommandSupport
@testable import Feedback

/// Zip files in a learner's folder, whatever the order in which they arrive and are unpacked.
@Suite(.concurrent) struct SentArchiveTests {
  private enum Version: String, CaseIterable {
    case old = "Chapters.zip"
    case new = "Chapters (1).zip"
  }

  private enum Event {
    case arrive(Version)
    case unpack(Version)
    case remove(Version)
  }

  private static let state: String = Curriculum.chapters[3].statePath
  private static let carried: String = "Chapters/04-Replication/Elections.swift"
  private static let old: [String: String] = [
    state: "public actor State: ReplicationContract {}", carried: "// Old",
    "Package.swift": "// The manifest", "Solutions/04-Replication/State.swift": "// The solution",
    "__MACOSX/Chapters/._State.swift": "A resource fork",
  ]
  /// Only a carried file has changed.
  private static let new: [String: String] = old.merging([carried: "// New"]) { $1 }

  @Test(arguments: [false, true])
  func `a zip file is named unless its code is on disk`(isZip64: Bool) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let versions: [Version: [String: String]] = [.old: Self.old, .new: Self.new]
    var archives: [Version: Data] = [:]
    for (version, files) in versions {
      let plain: Data = try await zip(files, in: workbook)
      archives[version] = isZip64 ? Self.zip64(plain) : plain
    }
    let events: [Event] = Version.allCases.flatMap { [.arrive($0), .unpack($0), .remove($0)] }
    var rng = SeededGenerator(seed: 1)
    for run in 1...20 {
      let folder: URL = workbook.url.appending(path: "\(run)")
      var present: Set<Version> = []
      var onDisk: Version = .old
      for event in [.unpack(.old)] + events.shuffled(using: &rng) {
        switch event {
        case .arrive(let version):
          try archives[version]?.write(to: folder.appending(path: version.rawValue))
          present.insert(version)
        case .unpack(let version):
          for (path, text) in versions[version] ?? [:] {
            try workbook.write(text, to: "\(run)/\(path)")
          }
          onDisk = version
        case .remove(let version) where present.remove(version) != nil:
          try FileManager.default.removeItem(at: folder.appending(path: version.rawValue))
        case .remove: break
        }
        let work = try #require(workbook.context.forLearner(in: folder.path).learnerWork)
        let ignored: [String] = present.subtracting([onDisk]).map {
          "\(folder.path)/\($0.rawValue)"
        }
        #expect(work.ignoredPaths == ignored)
        #expect(work.hasUngradedWork == !ignored.isEmpty)
      }
    }
  }

  @Test(arguments: ["Chapters/more.zip", "message.txt", "Chapters\\State (1).swift.txt"])
  func `a zip file counts if it holds anything else that could be work`(path: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    for (path, text) in Self.old { try workbook.write(text, to: "ada/\(path)") }
    try await zip(Self.old.merging([path: "More"]) { $1 }, in: workbook)
      .write(to: workbook.url.appending(path: "ada/work.zip"))
    let work = try workbook.context.forLearner(in: workbook.url.path + "/ada").learnerWork
    #expect(work?.hasUngradedWork == true)
  }

  @Test(arguments: [false, true])
  func `a truncated or corrupted zip file is read safely`(isZip64: Bool) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let plain: Data = try await zip(["State.swift": "123456789"], in: workbook)
    let whole: Data = isZip64 ? Self.zip64(plain) : plain
    func checksums(of data: Data) throws -> [UInt32]? {
      let file: URL = workbook.url.appending(path: "one.zip")
      try data.write(to: file)
      return ZipListing(contentsOf: file)?.entries.map(\.checksum)
    }
    // This is the standard check value of CRC-32.
    let expected: [UInt32] = [0xCBF4_3926]
    #expect(try checksums(of: whole) == expected)
    var misreadCount: Int = 0
    for position in whole.indices {
      #expect(try checksums(of: whole.prefix(position)) == nil)
      var corrupted: Data = whole
      corrupted[position] = 0xFF
      if let actual = try checksums(of: corrupted), actual != expected { misreadCount += 1 }
    }
    // Only the checksum's own four bytes can change without making the file unreadable.
    #expect(misreadCount == 4)
  }

  /// Adds the Zip64 records to a zip file that has no comment, as `zip -fz` would.
  private static func zip64(_ plain: Data) -> Data {
    func bytes(_ value: Int, _ count: Int) -> Data {
      Data((0..<count).map { UInt8(truncatingIfNeeded: value >> (8 * $0)) })
    }
    let end: Int = plain.count - 22
    func widened(_ offset: Int, _ count: Int) -> Data {
      plain[end + offset..<end + offset + count] + Data(count: 8 - count)
    }
    let record: [Data] = [
      bytes(0x0606_4B50, 4), bytes(44, 8), bytes(45, 2), bytes(45, 2), Data(count: 8),
      widened(8, 2),
      widened(10, 2), widened(12, 4), widened(16, 4),
    ]
    let locator: [Data] = [bytes(0x0706_4B50, 4), Data(count: 4), bytes(end, 8), bytes(1, 4)]
    return Data(([plain.prefix(end)] + record + locator + [plain.suffix(22)]).joined())
  }

  /// Has Git write the archive, so that the tests need no other tool.
  private func zip(_ files: [String: String], in workbook: TestWorkbook) async throws -> Data {
    for (name, text) in files { try workbook.write(text, to: "sender/\(name)") }
    @discardableResult func git(_ arguments: String...) async throws -> String {
      let output = try await workbook.context.program("git", ["-C", "sender"] + arguments).output()
      try #require(output.status == .exited(0), "\(output.lines)")
      return output.lines.last ?? ""
    }
    try await git("init", "-q")
    try await git("add", "--force", ".")
    try await git("archive", "--output", "../sent.zip", git("write-tree"))
    return try Data(contentsOf: workbook.url.appending(path: "sent.zip"))
  }
}
