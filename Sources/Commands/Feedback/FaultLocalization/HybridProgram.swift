internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// A build of a submission in which each function records its calls, and can be switched to the
/// solution's body.
///
/// An environment variable chooses the bodies, so one compilation serves for every combination.
struct HybridProgram: Sendable {
  typealias Member = SolutionComparison.Member

  /// The compiler reports errors in phases, so dropping some functions can reveal errors in others.
  private static let maxCompilations: Int = 4

  #if os(macOS)
    private static let libc: String = "Darwin"
  #else
    private static let libc: String = "Glibc"
  #endif

  private let launcher: StepLauncher
  private let chapter: Chapter
  /// The functions and computed properties that record their calls.
  private let traced: [Member]
  /// The keys of those that have both bodies.
  private let replaceable: Set<String>

  /// Builds the program, leaving out any body that doesn't fit the learner's design.
  init?(_ comparison: SolutionComparison, fastPath: FastPath, launcher: StepLauncher) async throws {
    var traced = comparison.members.filter { $0.declaration.body != nil }
    var replaceable = Set(
      traced.filter {
        !$0.isAdded && $0.declaration.isFunction
          && ($0.isChanged || $0.declaration.state == .unwritten)
      }.map(\.key))
    for attempt in 1...Self.maxCompilations {
      if attempt == Self.maxCompilations { replaceable = [] }
      let hybrid = Self.instrumenting(traced, replaceable: replaceable, in: comparison.submission)
      switch try await fastPath.program(for: hybrid) {
      case .success(let program):
        var launcher = launcher
        launcher.program = program
        (self.launcher, self.chapter) = (launcher, hybrid.chapter)
        (self.traced, self.replaceable) = (traced, replaceable)
        return
      case .failure(let log):
        let files = hybrid.sourceFiles
        let broken: [String?] = log.errors.map { error in
          files[error.file]?.declarations.first { !$0.isType && $0.lines.contains(error.line - 1) }?
            .key
        }
        let failed = traced.filter { broken.contains($0.declaration.key) }.map(\.key)
        guard !failed.isEmpty else { return nil }
        traced.removeAll { failed.contains($0.key) && !replaceable.contains($0.key) }
        replaceable.subtract(failed)
      }
    }
    return nil
  }

  func canReplace(_ member: Member) -> Bool { replaceable.contains(member.key) }

  /// Runs a check, or the whole step, with the solution's version of the given functions.
  ///
  /// Functions that the learner hasn't started are replaced too, since the solution may call them.
  func run(_ step: Step, check: Int?, replacing replaced: [Member]) async throws -> TrialOutcome {
    let numbers = traced.indices.filter { index in
      !traced[index].isChanged || replaced.contains { $0.key == traced[index].key }
    }
    return try await launcher.trial(
      of: step, in: chapter, check: check,
      environment: ["WORKBOOK_REPLACED": numbers.map(String.init).joined(separator: " ")])
  }

  /// Replaces each function in turn, as many at once as there are cores. The keys are the members'.
  func outcomes(of step: Step, check: Int?, replacingEach members: [Member]) async throws
    -> [String: TrialOutcome]
  {
    try await withThrowingTaskGroup(of: (String, TrialOutcome).self) { group in
      var outcomes: [String: TrialOutcome] = [:]
      for (startedCount, member) in members.enumerated() {
        if startedCount >= MachineInfo.usableCores, let (key, outcome) = try await group.next() {
          outcomes[key] = outcome
        }
        group.addTask { (member.key, try await run(step, check: check, replacing: [member])) }
      }
      for try await (key, outcome) in group { outcomes[key] = outcome }
      return outcomes
    }
  }

  /// Runs a check on the learner's own code, and returns the calls that it made.
  func baseline(of step: Step, check: Int) async throws -> (TrialOutcome, CallTrace) {
    let file = URL.temporaryDirectory.appending(path: "workbook-\(UUID())")
    try Data(count: CallTrace.fileSize(functions: traced.count)).write(to: file)
    defer { try? FileManager.default.removeItem(at: file) }
    let outcome = try await launcher.trial(
      of: step, in: chapter, check: check, environment: ["WORKBOOK_CALLS": file.path])
    return (outcome, CallTrace(try Data(contentsOf: file), keys: traced.map(\.key)))
  }

  private static func instrumenting(
    _ members: [Member], replaceable: Set<String>, in submission: Submission
  ) -> Submission {
    var result = submission
    for (path, file) in submission.sourceFiles {
      var bodies: [(function: SourceFile.Function, lines: [String])] = []
      for (number, member) in members.enumerated() where member.suspect.position.file == path {
        guard let own = member.declaration.body else { continue }
        var lines = file.statements(of: own)
        if replaceable.contains(member.key), let (original, solution) = member.original,
          let reference = original.function
        {
          let aliases = zip(reference.parameterNames, own.parameterNames).filter { $0 != $1 }
          lines =
            ["if WorkbookHybrid.isReplaced(\(number)) {"] + aliases.map { "let \($0) = \($1)" }
            + ["do {"] + solution.statements(of: reference) + ["}", "} else {"] + lines + ["}"]
        }
        bodies.append((own, ["WorkbookHybrid.recordCall(\(number))"] + lines))
      }
      if !bodies.isEmpty { result.setText(file.replacingBodies(bodies), at: path) }
    }
    result.setText(supportSource(count: members.count), at: "WorkbookHybrid.swift")
    return result
  }

  /// Returns the code that the bodies call. The trace is a mapped file, so it survives a crash.
  ///
  /// It names the module of `open`, which a learner's global could otherwise hide.
  private static func supportSource(count: Int) -> String {
    """
    import \(libc)

    enum WorkbookHybrid {
      nonisolated(unsafe) static var callCount = 0
      nonisolated(unsafe) static let calls = getenv("WORKBOOK_CALLS").flatMap { path in
        let size = \(CallTrace.fileSize(functions: count))
        let file = \(libc).open(path, O_RDWR)
        let address = mmap(nil, size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0)
        return Int(bitPattern: address) == -1 ? nil : address?.assumingMemoryBound(to: Int.self)
      }
      static let replaced = Set(
        (getenv("WORKBOOK_REPLACED").map { String(cString: $0) } ?? "")
          .split { $0 == " " }.compactMap { Int($0) })

      static func isReplaced(_ number: Int) -> Bool { replaced.contains(number) }

      static func recordCall(_ number: Int) {
        guard let calls else { return }
        callCount += 1
        calls[number] = callCount
      }
    }

    """
  }
}
