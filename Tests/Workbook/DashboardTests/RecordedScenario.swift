import Curriculum
import Foundation
import Grading
import GradingSupport
import Testing
import Tracing

/// Returns the trace of `simulate --faults` for the reference solution, with seed 1.
func recordedTrace(chapter number: Int, faults: String, servers: Int? = nil) async throws -> Trace {
  try await Trace(jsonLines: recordedTraceFile(chapter: number, faults: faults, servers: servers))
}

/// Returns the same trace without decoding it.
func recordedTraceFile(chapter number: Int, faults: String, servers: Int? = nil) async throws
  -> Data
{
  let chapter = try #require(Curriculum.chapter(number))
  let scenario = try #require(chapter.scenarios.first { $0.name == faults })
  let file = FileManager.default.temporaryDirectory
    .appendingPathComponent("workbook-\(UUID().uuidString).jsonl")
  defer { try? FileManager.default.removeItem(at: file) }
  _ = try await StepLauncher.forTests(chapter: chapter, anchor: BuildProducts.self).output(
    for: [
      "simulate", "\(number)", "--faults", faults, "--seed", "1", "--servers",
      "\(servers ?? max(3, scenario.servers.lowerBound))", "--subject", "solution", "--trace",
      file.path,
    ])
  return try Data(contentsOf: file)
}

/// Returns a JavaScript array literal that holds the trace file of each of a chapter's scenarios.
func everyScenarioAsJavaScript(chapter number: Int) async throws -> String {
  var files: [String] = []
  for scenario in try #require(Curriculum.chapter(number)).scenarios {
    let file: Data = try await recordedTraceFile(chapter: number, faults: scenario.name)
    files.append("decodeURIComponent(escape(atob('\(file.base64EncodedString())')))")
  }
  return "[\(files.joined(separator: ", "))]"
}
