import Foundation
import Raft
import Testing

@testable import Lab
@testable import RaftLab

@Suite(.concurrent) struct GraderCacheTests {
  @Test func `a value is computed again after a rebuild, or if its file is corrupt`() throws {
    let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let runner = folder.appendingPathComponent("Runner")
    func value(_ computed: [Int]) -> [Int] {
      GraderCache.value(named: "a", besideExecutable: runner.path) { computed }
    }
    try Data("built".utf8).write(to: runner)
    #expect(value([1]) == [1])
    #expect(value([2]) == [1])
    try Data("rebuilt".utf8).write(to: runner)
    #expect(value([3]) == [3])
    let file = folder.appendingPathComponent("Runner.cache/a")
    try Data(contentsOf: file).dropLast().write(to: file)
    #expect(value([4]) == [4])
  }

  @Test func `cached test cases are the ones that were found, in the same order`() throws {
    let start = Start(servers: 3, past: [.reign(1, of: 2, commands: 2, reaching: [1: 1])], me: 2)
    let long = RuleCase(
      path: Path(start: start, events: [.stand, .poll(0, in: 2, .refused(3)), .stand]),
      steps: [4, 5, 4])
    let short = RuleCase(path: Path(start: Start(servers: 1), events: [.advance]), steps: [6])
    let cases = [Rule("4.1.a", "A.", section: "§1"): [5: [long, short], 6: [short]]]
    let data = try JSONEncoder().encode(RuleCaseTable(cases))
    #expect(try JSONDecoder().decode(RuleCaseTable.self, from: data).cases == cases)
  }
}
