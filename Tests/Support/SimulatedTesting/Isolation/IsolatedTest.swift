import Platform
import Testing

/// Runs the cases of a simulated test, each in a child process.
actor IsolatedTest {
  private static let all: Locked<[Test.ID: IsolatedTest]> = Locked([:])

  private let test: Test
  private var cases: CaseList?
  /// The results that `blockage` found, by position, which needn't be found again.
  private var earlyReports: [Int: TestReport] = [:]
  /// Whether the test has turned out to need more jobs than a trial allows.
  private var isLong: Bool = false

  private init(_ test: Test) { self.test = test }

  static func shared(_ test: Test) -> IsolatedTest {
    all.withLock { all in
      let isolated = all[test.id] ?? IsolatedTest(test)
      all[test.id] = isolated
      return isolated
    }
  }

  /// Returns why the test is blocked, if every case reaches a `todo` with its first seed.
  func blockage() async throws -> String? {
    var reason: String?
    for index in try await listedCases().indices {
      let report = try await run(case: index, onlyFirstSeed: true)
      if test.seeds.count == 1 || !report.failures.isEmpty { earlyReports[index] = report }
      guard let blockage = report.blockage else { return nil }
      report.printOutput(from: test.quotedName)
      reason = reason ?? blockage
      earlyReports[index]?.output = []
    }
    return reason
  }

  func run(_ testCase: Test.Case) async throws -> TestReport {
    _ = try await listedCases()
    guard let index = cases?.claim(testCase.label) else { throw RunFailure.changingArguments }
    if let report = earlyReports.removeValue(forKey: index) { return report }
    return try await run(case: index, onlyFirstSeed: false)
  }

  /// Runs a case with a low limit on jobs, and again with the full limit if it needs that.
  ///
  /// A loop that awaits takes many seconds to reach the full limit, and no lower one can tell it
  /// from a long experiment. But the graders of the steps that it runs can.
  private func run(case index: Int, onlyFirstSeed: Bool) async throws -> TestReport {
    let process = TestProcess(test)
    if !isLong {
      let trial = try await process.run(case: index, onlyFirstSeed: onlyFirstSeed, isTrial: true)
      guard trial.reachedJobLimit else { return trial }
      if await test.runsStepThatHangs() { return trial }
      isLong = true
    }
    return try await process.run(case: index, onlyFirstSeed: onlyFirstSeed)
  }

  private func listedCases() async throws -> CaseList {
    if let cases { return cases }
    let listed = try await TestProcess(test).listCases()
    cases = listed
    return listed
  }
}

extension Test {
  var quotedName: String { "“\(displayName ?? name)”" }
}
