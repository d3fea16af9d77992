import Curriculum
import Foundation
import Grading
import GradingSupport
import Testing
import Tracing

/// The expected behavior of `simulate N --faults NAME` with the reference solution.
struct ScenarioExpectation: Sendable {
  /// The options for one run. The defaults match the `simulate` command's defaults.
  struct Options: Sendable {
    var servers: Int? = nil
    var seed: UInt64 = 1
  }

  let scenario: String
  let summary: String
  /// The runs that the chapter suggests, or the default run if it suggests none.
  let runs: [Options]
  let holds: @Sendable (RecordedRun) -> Bool

  init(
    _ scenario: String, _ summary: String, runs: [Options] = [Options()],
    holds: @escaping @Sendable (RecordedRun) -> Bool
  ) {
    self.scenario = scenario
    self.summary = summary
    self.runs = runs
    self.holds = holds
  }

  static let byChapter: [Int: [ScenarioExpectation]] = [
    3: elections + swarm,
    4: replicationCommands + replicationPartitions + replicationCrashes + swarm,
    5: disks + swarm, 7: clients, 8: reads + swarm, 9: snapshots + swarm, 10: membership + swarm,
  ]

  private static let swarm: [ScenarioExpectation] = [
    ScenarioExpectation("swarm", "The run describes its conditions, and a leader is elected.") {
      $0.narration.contains("conditions: ") && !$0.events.elections.isEmpty
    }
  ]
}

private final class BundleAnchor {}

/// Each scenario behaves as its name, doc comment, and chapter describe.
@Suite(.concurrent) struct ScenarioTests {
  @Test(arguments: Curriculum.chapters.map(\.number))
  func `every scenario has exactly one expectation`(_ number: Int) throws {
    let chapter = try #require(Curriculum.chapter(number))
    let scenarios: [String] = chapter.scenarios.map(\.name).sorted()
    let covered: [String] = expectations(for: chapter).map(\.scenario).sorted()
    #expect(covered == scenarios)
  }

  @Test(arguments: Curriculum.chapters.map(\.number))
  func `every scenario meets its expectation`(_ number: Int) async throws {
    let chapter = try #require(Curriculum.chapter(number))
    for expectation in expectations(for: chapter) {
      for options in expectation.runs {
        let run = try await simulate(chapter, expectation.scenario, options)
        check(expectation, against: run)
      }
    }
  }

  /// A predicate that also holds without faults would say nothing about its scenario.
  @Test(arguments: Curriculum.chapters.map(\.number))
  func `a fault-free run meets no other scenario's expectation`(_ number: Int) async throws {
    let chapter = try #require(Curriculum.chapter(number))
    var controls: [[UInt64]: RecordedRun] = [:]
    for expectation in expectations(for: chapter) where expectation.scenario != "none" {
      for options in expectation.runs {
        let preferredCount =
          try options.servers ?? defaultServerCount(for: expectation.scenario, in: chapter)
        let servers = try min(preferredCount, clusterSizes(for: "none", in: chapter).upperBound)
        let key = [UInt64(servers), options.seed]
        if controls[key] == nil {
          let controlOptions = ScenarioExpectation.Options(servers: servers, seed: options.seed)
          let run = try await simulate(chapter, "none", controlOptions)
          controls[key] = run
        }
        guard let control = controls[key] else { continue }
        let isMet = expectation.holds(control)
        #expect(
          !isMet, "The expectation for \(expectation.scenario) also holds for \(control.command).")
      }
    }
  }

  /// A single seed produces only a few faults, so this test tries several seeds.
  @Test(arguments: [3, 4, 5, 7, 8, 9])
  func `the random scenario injects every kind of fault it lists`(_ number: Int) async throws {
    let chapter = try #require(Curriculum.chapter(number))
    let listed: Set<ObservedFault>? = ScenarioExpectation.randomFaults[number]
    var missing: Set<ObservedFault> = try #require(listed)
    for seed: UInt64 in 1...8 where !missing.isEmpty {
      let run = try await simulate(chapter, "random", ScenarioExpectation.Options(seed: seed))
      missing.subtract(run.faults)
    }
    #expect(missing.isEmpty)
  }

  @Test(arguments: Curriculum.chapters.map(\.number))
  func `a seed from anywhere in the range gives a short run that passes`(_ number: Int) async throws
  {
    let chapter = try #require(Curriculum.chapter(number))
    for scenario in chapter.scenarios.map(\.name) {
      for seed: UInt64 in [1_234, UInt64(Int.max), .max] {
        let run = try await simulate(chapter, scenario, ScenarioExpectation.Options(seed: seed))
        #expect(run.events.all(.failed).isEmpty, "\(run.command)")
        #expect((run.events.last?.milliseconds ?? 0) < 20_000, "\(run.command)")
        guard ["power", "disk"].contains(where: scenario.contains) else { continue }
        #expect(!run.crashes.isEmpty, "\(run.command)")
        #expect((run.events.last?.milliseconds ?? 0) < 5_000, "\(run.command)")
      }
    }
  }

  @Test(arguments: [
    ("split-votes", 3, 1, "No vote was split in this run. Try another seed."),
    ("split-votes", 3, 4, nil), ("minority-down", 3, 1, nil), ("none", 3, 1, nil),
    (
      "minority-down", 2, 1, "No fault was injected in this run. Try more servers, or another seed."
    ),
  ])
  func `a run says so if it lacks its scenario's fault`(
    _ scenario: String, _ servers: Int, _ seed: Int, _ remark: String?
  ) async throws {
    let options = ScenarioExpectation.Options(servers: servers, seed: UInt64(seed))
    let run = try await simulate(try #require(Curriculum.chapter(3)), scenario, options)
    let lines: [String] = run.narration.components(separatedBy: "\n")
    #expect(lines.first { $0.hasPrefix("No ") } == remark)
  }

  @Test func `a cluster of two gets its power failure too`() async throws {
    let options = ScenarioExpectation.Options(servers: 2)
    let run = try await simulate(try #require(Curriculum.chapter(9)), "power-failure", options)
    #expect(run.faults == [.powerFailure] && run.events.all(.failed).isEmpty)
  }

  /// This world has a distant leader, slow disks and frequent snapshots, so no round is fast.
  @Test func `a new server that compaction outpaces doesn't count as a stall`() async throws {
    let chapter = try #require(Curriculum.chapter(10))
    let options = ScenarioExpectation.Options(servers: 4, seed: 1700)
    let run = try await simulate(chapter, "swarm", options)
    #expect(run.events.all(.failed).isEmpty)
    #expect(!run.narration.contains("Note:"))
  }

  private func check(_ expectation: ScenarioExpectation, against run: RecordedRun) {
    let isMet = expectation.holds(run)
    let message = "Unmet expectation for \(run.command): \(expectation.summary)"
    #expect(isMet, Comment(rawValue: message))
    let failures: [String] = run.events.all(.failed).map { $0.traceEvent.text ?? "" }
    #expect(failures.isEmpty, "The reference solution fails \(run.command).")
  }

  private func expectations(for chapter: Chapter) -> [ScenarioExpectation] {
    ScenarioExpectation.byChapter[chapter.number] ?? []
  }

  private func clusterSizes(for scenario: String, in chapter: Chapter) throws -> ClosedRange<Int> {
    let match: FaultScenario? = chapter.scenarios.first(where: { $0.name == scenario })
    let faultScenario = try #require(match)
    return faultScenario.servers
  }

  private func defaultServerCount(for scenario: String, in chapter: Chapter) throws -> Int {
    try max(3, clusterSizes(for: scenario, in: chapter).lowerBound)
  }

  private func simulate(
    _ chapter: Chapter, _ scenario: String, _ options: ScenarioExpectation.Options
  ) async throws -> RecordedRun {
    let servers = try options.servers ?? defaultServerCount(for: scenario, in: chapter)
    let file = FileManager.default.temporaryDirectory
      .appendingPathComponent("workbook-\(UUID().uuidString).jsonl")
    defer { try? FileManager.default.removeItem(at: file) }
    let arguments: [String] = [
      "simulate", "\(chapter.number)", "--faults", scenario, "--servers", "\(servers)",
      "--seed", "\(options.seed)",
    ]
    let launcher = StepLauncher.forTests(chapter: chapter, anchor: BundleAnchor.self)
    let narration = try await launcher.output(
      for: arguments + ["--subject", "solution", "--trace", file.path])
    let trace = try Trace(jsonLines: Data(contentsOf: file))
    return RecordedRun(
      command: arguments.joined(separator: " "), trace: trace, narration: narration)
  }
}
