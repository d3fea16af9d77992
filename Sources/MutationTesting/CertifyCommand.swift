package import CLI
internal import Curriculum
internal import Grading
internal import Platform
internal import Simulator

package enum CertifyCommand {
  package static func certify(
    _ arguments: Arguments, _ surroundings: CommandContext
  ) async throws -> Int32 {
    let target = arguments.positionals.isEmpty ? nil : try arguments.selection()
    let chapters = target.map { [$0.chapter] } ?? Curriculum.chapters
    try arguments.rejectConflictingCertifyOptions(isOneStep: target?.step != nil)
    if arguments.has("--generate") {
      return try await certifyGenerated(of: chapters, arguments, surroundings)
    }
    let (only, sample) = (arguments.values["--only"], try arguments.sample())
    let timeLimit = try arguments.integer("--seconds", in: 1...86_400).map(Duration.seconds)
    if arguments.has("--changed") {
      return try await certifyChanges(
        in: chapters, sample: sample, timeLimit: timeLimit, surroundings)
    }
    let items =
      if let step = target?.step {
        try Catalog.entries(for: step, of: chapters[0], in: surroundings)
      } else {
        try Catalog.entries(of: chapters, only: only, sample: sample, in: surroundings)
      }
    // Read before the run, because the results say nothing about edits made during it.
    let isFullRun = arguments.has("--record") && target == nil
    let revision = isFullRun ? try await MutationReport.Revision(of: surroundings) : nil
    let certificates = try await Certifier(surroundings).certify(items)
    let screen = surroundings.console
    for chapter in chapters {
      let own = certificates.filter { chapter.steps.contains($0.mutant.step) }
      if !own.isEmpty { screen.write(own.matrix(of: chapter, style: screen.style)) }
    }
    screen.writeWrapped(certificates.summary, indent: 0)
    if arguments.has("--record"), sample != nil {
      screen.writeError("A sample isn't recorded.")
    } else if arguments.has("--record") {
      try MutationReport.update(in: surroundings) { published in
        published.record(certificates, of: chapters)
        if let revision, certificates.allSatisfy(\.isSuccess) { published.lastFullRun = revision }
      }
    }
    return conclude(certificates.map(\.isSuccess), on: screen)
  }

  /// Certifies a sample, then the steps that have changed since the last full run.
  private static func certifyChanges(
    in chapters: [Chapter], sample: EntrySample?, timeLimit: Duration?,
    _ surroundings: CommandContext
  ) async throws -> Int32 {
    let screen = surroundings.console
    let steps = try await changedSteps(in: chapters, seed: sample?.seed ?? 1, surroundings)
    let certifier = try await Certifier(surroundings, timeLimit: timeLimit)
    var certificates: [Certificate] = []
    /// Returns whether there was time for all entries.
    func certify(_ title: String, _ items: [(mutant: Mutant, entry: GradingJob)]) async throws
      -> Bool
    {
      let results = try await certifier.certify(items)
      certificates += results
      screen.writeWrapped("\(title): \(results.summary)", indent: 0)
      screen.write(results.problems(style: screen.style))
      return results.count == items.count
    }
    if let sample {
      _ = try await certify(
        "Sample", Catalog.entries(of: chapters, sample: sample, in: surroundings))
    }
    var unfinished = steps[...]
    while let (chapter, step) = unfinished.first, !certifier.isOutOfTime,
      try await certify(step.number, Catalog.entries(for: step, of: chapter, in: surroundings))
    {
      unfinished.removeFirst()
    }
    if !unfinished.isEmpty {
      let numbers = unfinished.map(\.step.number).joined(separator: ", ")
      screen.writeWrapped("Time ran out before these steps were certified: \(numbers).", indent: 0)
    }
    guard !certificates.isEmpty || !certifier.isOutOfTime else {
      throw WorkbookError("Time ran out before anything was certified.")
    }
    return conclude(certificates.map(\.isSuccess), on: screen)
  }

  /// Returns the changed steps, those with a change of their own first. The seed orders the rest,
  /// so that runs with a time limit reach different ones.
  private static func changedSteps(
    in chapters: [Chapter], seed: UInt64, _ surroundings: CommandContext
  ) async throws -> [(chapter: Chapter, step: Step)] {
    var generator = SeededGenerator(seed: seed)
    let all = chapters.flatMap { chapter in chapter.steps.map { (chapter: chapter, step: $0) } }
      .shuffled(using: &generator)
    guard
      let commit = try MutationReport(RecordedTable.certificates.lines(in: surroundings))
        .lastFullRun?.commit,
      let changes = try await Repository(context: surroundings).changes(since: commit)
    else {
      surroundings.console.writeWrapped(
        "Can't find the commit of the last full run, so every step counts as changed.", indent: 0)
      return all
    }
    let sources = GraderSources(context: surroundings)
    let roots = Dictionary(
      uniqueKeysWithValues: try chapters.map { ($0, try sources.roots(of: $0)) })
    let changed = ChangedSteps(changes, graderRoots: roots)
    surroundings.console.writeWrapped(
      "Steps changed since \(commit): \(changed.direct.count) directly, "
        + "\(changed.indirect.count) through shared code.", indent: 0)
    return all.filter { changed.direct.contains($0.step) }
      + all.filter { changed.indirect.contains($0.step) }
  }

  /// Prints the closing line, and returns the exit code.
  static func conclude(_ areGood: [Bool], on screen: Console) -> Int32 {
    let failed = areGood.count { !$0 }
    screen.write("\(areGood.count - failed) passed, \(failed) failed")
    return failed == 0 ? 0 : 1
  }
}

/// A random selection of entries that a seed determines.
struct EntrySample: Hashable {
  let count: Int
  let seed: UInt64

  /// Returns `count` of the elements, or all if there are fewer, in their original order.
  func draw<Element>(from all: [Element]) -> [Element] {
    var generator = SeededGenerator(seed: seed)
    let drawn = Set(all.indices.shuffled(using: &generator).prefix(count))
    return all.indices.filter(drawn.contains).map { all[$0] }
  }
}

extension Arguments {
  /// Returns what `--sample` and `--seed` ask for, or nil without them.
  func sample() throws -> EntrySample? {
    let count = try integer("--sample", in: 1...Int.max)
    let seed = try seed()
    guard let count else {
      guard seed == nil else { throw UsageError("--seed goes with --sample.") }
      return nil
    }
    guard values["--only"] == nil else {
      throw UsageError("--only and --sample do not go together.")
    }
    return EntrySample(count: count, seed: seed ?? 1)
  }

  fileprivate func rejectConflictingCertifyOptions(isOneStep: Bool) throws {
    func reject(_ options: [String], with other: String) throws {
      guard let option = options.first(where: has) else { return }
      throw UsageError("\(option) can't be used with \(other).")
    }
    if isOneStep {
      try reject(
        ["--generate", "--changed", "--only", "--sample", "--record"], with: "a single step")
    }
    if has("--changed") { try reject(["--generate", "--only", "--record"], with: "--changed") }
    if has("--seconds"), !has("--changed") { throw UsageError("--seconds goes with --changed.") }
    guard !has("--generate") else { return }
    if has("--list") { throw UsageError("--list goes with --generate.") }
    if has("--record"), has("--only") {
      throw UsageError("--record is for whole chapters, without --only.")
    }
  }
}
