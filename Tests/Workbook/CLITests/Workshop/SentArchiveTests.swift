import Curriculum
import Foundation
import Grading
import Platform
import Testing

@testable import CommandSupport
@testable import Feedback

/// Zip files in a learner's folder, whatever the order in which they arrive and are unpacked.
@Suite(.concurrent) struct SentArchiveTests {
  enum Event { case oldArrives, newArrives, oldIsUnpacked, newIsUnpacked, mentorEdits }

  private static let state: String = Curriculum.chapters[3].statePath
  private static let carried: String = "Chapters/04-Replication/Elections.swift"
  private static let old: [String: String] = [
    state: "public actor State: ReplicationContract {}", carried: "// Old",
    "Package.swift": "// The manifest", "Solutions/04-Replication/State.swift": "// The solution",
    "__MACOSX/Chapters/._State.swift": "A resource fork",
  ]
  /// Only a carried file has changed.
  private static let new: [String: String] = old.merging([carried: "// New"]) { $1 }

  @Test(arguments: [
    ([Event.oldIsUnpacked, .newArrives], ["Chapters (1).zip"]),
    ([.oldArrives, .oldIsUnpacked], []),
    ([.oldIsUnpacked, .oldArrives], []),
    ([.oldArrives, .oldIsUnpacked, .mentorEdits], []),
    ([.oldArrives, .oldIsUnpacked, .newArrives], ["Chapters (1).zip"]),
    ([.oldArrives, .newArrives, .oldIsUnpacked], ["Chapters (1).zip"]),
    ([.oldArrives, .newArrives, .newIsUnpacked], []),
    ([.oldArrives, .newArrives, .newIsUnpacked, .oldIsUnpacked], ["Chapters (1).zip"]),
    ([.oldArrives, .oldIsUnpacked, .newArrives, .newIsUnpacked, .mentorEdits], []),
  ])
  func `a zip file is named until its code is on disk`(events: [Event], ignored: [String])
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    func write(_ files: [String: String]) throws {
      for (path, text) in files { try workbook.write(text, to: "ada/\(path)") }
    }
    try workbook.write("", to: "ada/.keep")
    for event in events {
      try await workbook.awaitNewFileTime()
      switch event {
      case .oldArrives: try await zip(Self.old, as: "ada/Chapters.zip", in: workbook)
      case .newArrives: try await zip(Self.new, as: "ada/Chapters (1).zip", in: workbook)
      case .oldIsUnpacked: try write(Self.old)
      case .newIsUnpacked: try write(Self.new)
      case .mentorEdits: try write([Self.state: "actor State: ReplicationContract { let a = 1 }"])
      }
    }
    let folder: String = workbook.url.path + "/ada"
    let work: LearnerWork = try #require(workbook.context.forLearner(in: folder).learnerWork)
    #expect(work.ignoredPaths == ignored.map { "\(folder)/\($0)" })
    #expect(work.hasUngradedWork == !ignored.isEmpty)
  }

  @Test func `a truncated or corrupted zip file is read safely`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try await zip(["State.swift": "123456789"], as: "one.zip", in: workbook)
    let file: URL = workbook.url.appending(path: "one.zip")
    let whole: Data = try Data(contentsOf: file)
    // This is the standard check value of CRC-32.
    #expect(ZipListing(contentsOf: file)?.entries.map(\.checksum) == [0xCBF4_3926])
    for position in whole.indices {
      try whole.prefix(position).write(to: file)
      #expect(ZipListing(contentsOf: file) == nil)
      var corrupted: Data = whole
      corrupted[position] = 0xFF
      try corrupted.write(to: file)
      #expect(ZipListing(contentsOf: file)?.entries.count ?? 0 <= 1)
    }
  }

  /// Has Git write the archive, so that the tests need no other tool.
  private func zip(_ files: [String: String], as path: String, in workbook: TestWorkbook)
    async throws
  {
    for (name, text) in files { try workbook.write(text, to: "sender/\(name)") }
    @discardableResult func git(_ arguments: String...) async throws -> String {
      let output = try await workbook.context.program("git", ["-C", "sender"] + arguments).output()
      try #require(output.status == .exited(0), "\(output.lines)")
      return output.lines.last ?? ""
    }
    try await git("init", "-q")
    try await git("add", "--force", ".")
    try await git("archive", "--output", "../\(path)", git("write-tree"))
  }
}

extension TestWorkbook {
  /// Waits for the file system's clock to tick, since two writes in a row can get the same time.
  func awaitNewFileTime() async throws {
    func now() -> Duration? {
      try? write("", to: "clock")
      return FileStamp.changeTime(ofItem: url.path + "/clock")
    }
    let start: Duration? = now()
    try await waitUntil { now() != start }
  }
}
