import Curriculum
import Foundation
import Grading
import GradingSupport
import Platform
import SwiftSource
import Testing

@testable import Benchmarks
@testable import CLI
@testable import CommandSupport

/// Formatting and recording benchmark results. These tests don't run any benchmarks.
@Suite(.concurrent) struct BenchTests {
  private let machine = MachineInfo(
    processor: "Abacus 7", cores: 2, memory: 25_276_502_016, system: "Debian 12")

  private var report: BenchReport {
    BenchReport(
      machine: machine, toolchain: "Swift 6.3.1", build: "debug",
      parts: [
        .init(
          title: "graders",
          figures: [
            Metric(
              "watch", .ratio(3.354), .seconds(.milliseconds(500)), target: .atMost(3.5),
              table: "Task"),
            Metric("memory", .megabytes(123_400_000), target: .under(100)),
          ]),
        .init(
          title: "servers",
          figures: [Metric("one write", .milliseconds(0.71), .milliseconds(1.25, label: "p99"))]),
      ])
  }

  @Test func `the table names the machine and marks each target`() {
    #expect(
      report.lines(style: .plain) == [
        "Abacus 7, 2 cores, 25 GB, Debian 12. Swift 6.3.1, debug build.",
        "",
        "graders",
        "  ✓ watch              3.4×, 0.50 s   target: at most 3.5×",
        "  ✗ memory                   123 MB   target: under 100 MB",
        "",
        "servers",
        "  · one write   0.7 ms, p99: 1.2 ms",
      ])
  }

  @Test func `a server that needs more CPU time for a write misses its target`() {
    func metric(microseconds: Int) -> Metric {
      Throughput(
        rate: 1, clientCPUTime: .microseconds(10), serverCPUTime: .microseconds(microseconds)
      )
      .cpuMetric(of: "3 servers", limit: 15)
    }
    #expect(metric(microseconds: 103).formattedValues == "10.3× the client's, 103 µs")
    #expect([103, 186].map { metric(microseconds: $0).isMet } == [true, false])
  }

  @Test func `a retry is reported with its cause, and the third failure is an error`() async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let bench = Bench(context: workbook.context)
    #expect(bench.retryMetric.table == nil)
    var failures = ["The leader changed."]
    try await bench.retrying { if let text = failures.popLast() { throw WorkbookError(text) } }
    #expect(bench.retryMetric.formattedValues == "1")
    #expect(bench.retryMetric.table == "Errors")
    #expect(workbook.errors.text.contains("The leader changed."))
    await #expect(throws: WorkbookError.self) {
      try await bench.retrying { throw WorkbookError("") }
    }
    #expect(bench.retryMetric.formattedValues == "3")
  }

  @Test func `the Markdown table has only the recorded metrics`() {
    #expect(
      report.markdown(at: Revision(commit: "abc", hasUncommittedChanges: true)) == [
        "Abacus 7, 2 cores, 25 GB, Debian 12. Swift 6.3.1, debug build.",
        "",
        "### Graders",
        "",
        "Measured at commit `abc`, with uncommitted changes.",
        "",
        "| Task | Seconds | × |",
        "| --- | ---: | ---: |",
        "| watch | 0.50 | 3.4 |",
      ])
  }

  @Test func `each unit and each baseline has a column of its own`() {
    let time: Metric.Value = .seconds(.seconds(2))
    let baseline: Metric.Value = .seconds(.milliseconds(250), label: "baseline", digits: 3)
    let figures: [Metric] = [
      Metric("clone", .ratio(8, to: "baseline"), time, table: "Task"),
      Metric("edit: `watch`", .ratio(8, to: "baseline"), time, baseline, table: "Edit"),
      Metric("tests, once built", .ratio(1, to: "first result"), time, table: "Task"),
      Metric("writes, 3 servers", .rate(900), nil, table: "Writes"),
    ]
    let report = BenchReport(
      machine: machine, toolchain: "Swift 6.3.1", build: "debug",
      parts: [.init(title: "feedback loop", figures: figures)])
    #expect(
      report.markdown().dropFirst(6) == [
        "| Task | Seconds | × baseline | × first result |",
        "| --- | ---: | ---: | ---: |",
        "| clone | 2.00 | 8.0 |  |",
        "| tests, once built | 2.00 |  | 1.0 |",
        "",
        "| Edit | Seconds | Seconds (baseline) | × baseline |",
        "| --- | ---: | ---: | ---: |",
        "| `watch` | 2.00 | 0.250 | 8.0 |",
        "",
        "| Writes | Per second |",
        "| --- | ---: |",
        "| 3 servers | 900 |",
      ])
  }

  @Test func `recording keeps the sections that weren't measured this time`() {
    let (old, new): (Revision, Revision) = (.init(commit: "aaa"), .init(commit: "bbb"))
    let oldTable = report.markdown(at: old).map { $0.replacingOccurrences(of: "3.4", with: "2.9") }
    let builds = BenchReport(
      machine: machine, toolchain: "Swift 6.3.1", build: "debug",
      parts: [
        .init(title: "builds", figures: [Metric("edit", .milliseconds(3_060), table: "Task")])
      ])
    let added: [String] = [
      "", "### Builds", "", "Measured at commit `bbb`.", "", "| Task | ms |", "| --- | ---: |",
      "| edit | 3060.0 |",
    ]
    // In the file, a blank line separates the results from each marker.
    let mergedTable = builds.markdown(at: new, mergingInto: [""] + oldTable + [""])
    #expect(mergedTable == oldTable + added)
    #expect(mergedTable.contains("Measured at commit `aaa`."))
    #expect(report.markdown(mergingInto: mergedTable) == report.markdown() + added)
  }

  @Test func `recording drops the results of a different build`() {
    let release = BenchReport(
      machine: machine, toolchain: "Swift 6.3.1", build: "release",
      parts: [
        .init(title: "builds", figures: [Metric("edit", .milliseconds(3_060), table: "Task")])
      ])
    #expect(release.markdown(mergingInto: report.markdown()) == release.markdown())
  }

  @Test func `recording drops a table that belongs to no section`() {
    let oldTable = [report.markdown()[0], "| metric | measured | wanted |", "| **builds** |  |  |"]
    #expect(report.markdown(mergingInto: oldTable) == report.markdown())
  }

  @Test func `strict mode names only the rows that missed their targets`() throws {
    let error = #expect(throws: WorkbookError.self) { try report.requireTargets() }
    #expect(error?.description == "1 target was missed:\n  memory: 123 MB (target: under 100 MB)")
    let withoutTargets = BenchReport(
      machine: machine, toolchain: "Swift 6.3.1", build: "debug", parts: [report.parts[1]])
    try withoutTargets.requireTargets()
  }

  @Test(arguments: [(1, "1.1"), (4, "4.4")])
  func `every edit adds one new line to the solution`(_ number: Int, _ step: String) throws {
    let solution = try #require(Curriculum.chapter(number)).solution(in: StepLauncher.root)
    let edited = try FeedbackLoop.editing(step: step, in: solution)
    let original = solution.text
    let changes = edited.split(separator: "\n").difference(from: original.split(separator: "\n"))
    #expect(changes.insertions.count == 1 && changes.removals.isEmpty)
    #expect(try FeedbackLoop.editing(step: step, in: solution) != edited)
  }

  @Test func `an edit fails if its step is missing`() throws {
    let solution = try Curriculum.chapters[1].solution(in: StepLauncher.root)
    #expect(throws: WorkbookError.self) { try FeedbackLoop.editing(step: "1.1", in: solution) }
  }

  @Test func `the grader that the benchmark edits exists`() {
    let grader = StepLauncher.root.appendingPathComponent(FeedbackLoop.graderPath)
    #expect(FileManager.default.fileExists(atPath: grader.path))
  }

  @Test(arguments: [
    (["  ✓ 1.1  Sequential awaits", "", "Watching State.swift."], true),
    (["  ✗ 1.1  Sequential awaits", "", "Watching State.swift."], false),
    (["State.swift:3: error: oops", "Watching State.swift.", "  ✓ 1.1  Sequential awaits"], false),
    (["  ✓ 1.1  Sequential awaits"], false),
  ])
  func `the watch benchmark counts a run only if the step passes`(
    _ lines: [String], _ isTimed: Bool
  ) async {
    var output = AsyncStream<String> { continuation in
      for line in lines { continuation.yield(line) }
      continuation.finish()
    }.makeAsyncIterator()
    let passed = (try? await FeedbackLoop.waitUntilPassed("1.1", output: &output)) != nil
    #expect(passed == isTimed)
  }

  @Test func `the JSON has numbers, units and whether each target was met`() throws {
    let machine =
      #""machine":{"cores":2,"memory":25276502016,"processor":"Abacus 7","system":"Debian 12"}"#
    let watch =
      #"{"isMet":true,"name":"watch","values":[{"unit":"×","value":3.354},"#
      + #"{"unit":"s","value":0.5}],"wanted":"at most 3.5×"}"#
    let memory =
      #"{"isMet":false,"name":"memory","values":[{"unit":"MB","value":123.4}],"#
      + #""wanted":"under 100 MB"}"#
    let write =
      #"{"name":"one write","values":[{"unit":"ms","value":0.71},"#
      + #"{"label":"p99","unit":"ms","value":1.25}]}"#
    #expect(
      try report.json
        == #"{"build":"debug",\#(machine),"parts":[{"figures":[\#(watch),\#(memory)],"#
        + #""title":"graders"},{"figures":[\#(write)],"title":"servers"}],"#
        + #""toolchain":"Swift 6.3.1"}"#)
  }

  @Test(arguments: [
    (Metric.Target.under(2), 1.99, true), (.under(2), 2, false), (.atMost(2), 2, true),
    (.atMost(2), 2.01, false),
  ])
  func `a value equal to the bound meets atMost, but not under`(
    _ target: Metric.Target, _ number: Double, _ isMet: Bool
  ) {
    #expect(Metric("x", .init(number: number, unit: "s"), target: target).isMet == isMet)
  }

  @Test func `the output of redis-benchmark is parsed by column name`() {
    let header = #""test","rps","avg_latency_ms","p50_latency_ms","p99_latency_ms""#
    let writes = RedisBenchmarkResult([
      "WARNING: no", header, #""SET","19900.50","9.1","1.5","2.75""#,
    ])
    #expect(
      writes?.requestsPerSecond == 19_900.5 && writes?.medianLatency == 1.5
        && writes?.p99Latency == 2.75)
    #expect(
      RedisBenchmarkResult(["Could not connect"]) == nil && RedisBenchmarkResult([header]) == nil)
  }

  @Test(arguments: ["--all --cluster", "--all --feedback", "--cluster --feedback"])
  func `conflicting options are rejected`(_ options: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("bench \(options)") == 2)
    #expect(workbook.errors.text.hasPrefix("Choose only one of --cluster, --feedback and --all.\n"))
  }

  @Test func `the machine info includes the processor, system, cores and memory`() {
    let machine = MachineInfo.current
    #expect(!machine.processor.isEmpty && !machine.system.isEmpty)
    #expect(machine.cores > 0 && machine.memory > 0)
  }

  @Test func `a failure report shows the errors, even if much more output follows`() {
    let noise = (1...50).map { "✔ Test \($0) passed" }
    let failed = "✘ Test example() recorded an issue at Example.swift:7"
    #expect(Bench.relevantLines(["a.swift:1: error: none", failed] + noise).last == failed)
    #expect(Bench.relevantLines(noise) == noise.suffix(20))
    #expect(Bench.relevantLines(noise.map { "\($0): error: no" }).count == 20)
  }

  @Test func `a timed answer has to get its verdict`() throws {
    let answer: TimedAnswer = .awaitingLoop
    try answer.requireVerdict(in: ["grading …", #"{"steps":[{"status":"timeout"}]}"#])
    for line in [#"{"steps":[]}"#, #"{"steps":[{"status":"passed"}]}"#, "error"] {
      #expect(throws: WorkbookError.self) { try answer.requireVerdict(in: [line]) }
    }
  }

  @Test(arguments: [(#"Thread 0 "swift-test":"#, 2), ("error: a test failed", 0)])
  func `only SwiftPM's own crash repeats a build`(output: String, retries: Int) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let bench = Bench(context: workbook.context)
    await #expect(throws: (any Error).self) {
      try await bench.retrying(after: SwiftPMCrash.self) {
        try await bench.run("/bin/sh", ["-c", #"echo "$0"; exit 1"#, output])
      }
    }
    #expect(bench.retryCount.value == retries)
  }
}
