import Foundation
import Platform
import Raft
import Testing

@testable import Grading
@testable import RaftTesting

@Suite(.concurrent) struct GraderCacheTests {
  /// The object file of a module, under the native build system and under Swift Build.
  private static let layouts: [String] = ["Grading.build/Check.swift.o", "Grading.o"]

  /// A build folder, whose files are written a second apart.
  private final class Products {
    let folder: URL = URL.temporaryDirectory.appending(path: "workbook-\(UUID())")
    private var time: TimeInterval = 1_000

    deinit { try? FileManager.default.removeItem(at: folder) }

    func build(_ paths: String...) throws {
      for file in paths.map({ folder.appending(path: $0) }) {
        time += 1
        try FileManager.default.createDirectory(
          at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data("\(time)".utf8).write(to: file)
        try FileManager.default.setAttributes(
          [.modificationDate: Date(timeIntervalSince1970: time)], ofItemAtPath: file.path)
      }
    }

    /// Starts the runner.
    var cache: GraderCache? {
      GraderCache(runner: folder.appending(path: "Runner").path, modules: ["Grading"])
    }

    func value(orElse computed: Int) -> Int? { cache?.value(named: "a") { computed } }
  }

  @Test(arguments: layouts)
  func `a value survives the learner's edits, but not a change to the graders`(_ object: String)
    throws
  {
    let products = Products()
    try products.build(object, "Runner")
    #expect(products.value(orElse: 1) == 1)
    try products.build(object.replacing("Grading", with: "Chapter04"), "Runner")
    #expect(products.value(orElse: 2) == 1)
    try products.build(object, "Runner")
    #expect(products.value(orElse: 3) == 3)
  }

  @Test(arguments: layouts)
  func `an old runner can't store a value for the new graders`(_ object: String) throws {
    let products = Products()
    try products.build(object, "Runner", object)
    let running = try #require(products.cache)
    #expect(products.value(orElse: 1) == 1)
    try products.build("Runner")
    #expect(running.value(named: "a") { 1 } == 1)
    #expect(products.value(orElse: 2) == 2)
  }

  @Test func `without object files, a value lasts until the runner is rebuilt`() throws {
    let products = Products()
    try products.build("Runner")
    #expect(products.value(orElse: 1) == 1)
    #expect(products.value(orElse: 2) == 1)
    try products.build("Runner")
    #expect(products.value(orElse: 3) == 3)
  }

  @Test func `a corrupt value is recomputed`() throws {
    let products = Products()
    try products.build("Runner")
    #expect(products.cache?.value(named: "a") { [1] } == [1])
    let file = products.folder.appending(path: "Runner.cache/a")
    try Data(contentsOf: file).dropLast().write(to: file)
    #expect(products.cache?.value(named: "a") { [2] } == [2])
  }

  @Test func `test cases survive a round trip through the cache, in order`() throws {
    let start = InitialState(
      servers: 3, pastTerms: [.elected(1, leader: 2, commands: 2, matchIndex: [1: 1])], serverID: 2)
    let longCase = HandlerTestCase(
      path: EventPath(
        start: start,
        events: [.electionTimeout, .voteReply(0, in: 2, .rejected(3)), .electionTimeout]),
      steps: [4, 5, 4])
    let shortCase = HandlerTestCase(
      path: EventPath(start: InitialState(servers: 1), events: [.advanceCommit]), steps: [6])
    let cases = [Rule("4.1.a", "A.", section: "§1"): [5: [longCase, shortCase], 6: [shortCase]]]
    let data = try JSONEncoder().encode(HandlerTestCaseTable(cases))
    #expect(try JSONDecoder().decode(HandlerTestCaseTable.self, from: data).cases == cases)
  }
}
