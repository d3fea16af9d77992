import Foundation
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// A build that fails through no fault of the code is retried up to three times.
@Suite(.concurrent) struct BuildRetryTests {
  @Test func `a crash is retried without waiting for its backtrace`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    try workbook.writeScript(
      """
      [ ! -e crashed ] || exit 0
      touch crashed
      printf '\\n*** Signal 11: Backtracing from 0x1234...'
      sleep 600
      touch finished
      """, to: "bin/swift")
    _ = try await ProgramBuilder(context).bareRunner(for: workbook.chapter(1))
    #expect(workbook.exists("crashed") && !workbook.exists("finished"))
  }

  /// SwiftPM plans the build again whenever the environment changes.
  @Test func `a build gets no variable that its caller didn't have`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let root: URL = workbook.context.root
    try workbook.writeScript("env >>environment; echo $PWD", to: "swift")
    let environment: [String: String] = ["PATH": "\(root.path):/usr/bin:/bin", "EDITOR": "vi"]
    let builder = PackageBuilder(root: root, environment: environment, executable: nil)
    _ = try await builder.build("Runner01", console: .silent).get()
    let names: [String] = try workbook.read("environment").split(separator: "\n")
      .map { String($0.prefix { $0 != "=" }) }
    // The shell sets these itself.
    #expect(Set(names).subtracting(["PWD", "OLDPWD", "SHLVL", "_"]) == Set(environment.keys))
  }

  @Test(
    arguments: ["echo 'Failed frontend command:'; exit 1", "ulimit -c 0; kill -SEGV $$"],
    [0, 2, 9])
  func `a build that crashes or loses its errors is retried`(fault: String, times: Int) async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let root = workbook.context.root
    try workbook.writeScript(
      """
      echo build >>builds
      if [ $(wc -l <builds) -le \(times) ]; then \(fault); fi
      echo '/State.swift:32:12: error: no such name'
      echo 'Failed frontend command:'
      exit 1
      """, to: "swift")
    let builder = PackageBuilder(
      root: root, environment: ["PATH": "\(root.path):/usr/bin:/bin"],
      executable: nil)
    let result = try await builder.build("Runner01", console: .silent)
    let log = try #require(throws: BuildLog.self) { try result.get() }
    #expect(log.errors.count == (times <= 3 ? 1 : 0))
    let attempts = try String(contentsOf: root.appendingPathComponent("builds"), encoding: .utf8)
    #expect(attempts.split(separator: "\n").count == 1 + min(times, 3))
  }
}
