package import CLI
internal import Curriculum
package import Feedback
internal import Grading
internal import Platform
internal import Simulator

/// The `certify` command, which tests the graders against known bugs and correct solutions.
package enum CertifyCommand {
  package static func run(_ arguments: Arguments, _ context: CommandContext) async throws -> Int32 {
    let selection = arguments.positionals.isEmpty ? nil : try arguments.selection()
    let chapters = selection.map { [$0.chapter] } ?? Curriculum.chapters
    try arguments.rejectConflictingCertifyOptions(isOneStep: selection?.step != nil)
    if arguments.has("--generate") {
      return try await certifyGeneratedMutants(for: chapters, arguments, context)
    }
    if arguments.has("--quick") { return try await certifyQuickly(chapters, context) }
    let (only, sample) = (arguments.values["--only"], try arguments.sample())
    let items =
      if let step = selection?.step {
        try Catalog.entries(for: step, chapter: chapters[0], in: context)
      } else {
        try Catalog.entries(of: chapters, only: only, sample: sample, in: context)
      }
    if arguments.has("--experiments") { return try await runExperiments(of: items, context) }
    if arguments.has("--engines") {
      // An ordinary run of a chapter already puts its variants through the engines.
      let isWholeChapter = selection?.step == nil && only == nil
      return try await certifyEngines(
        isWholeChapter ? items.filter { $0.mutant.brokenRule != nil } : items, context)
    }
    let results = try await Certifier(context).certify(items)
    let console = context.console
    for chapter in chapters {
      let chapterResults = results.filter { $0.belongs(to: chapter) }
      if !chapterResults.isEmpty {
        console.write(chapterResults.killMatrix(for: chapter, style: console.style))
      }
    }
    console.writeWrapped(results.summary, indent: 0)
    printLocations(of: results, to: console)
    if selection?.step == nil, only == nil, sample == nil {
      for chapter in chapters {
        try LocationThresholds(for: chapter).check(results.filter { $0.belongs(to: chapter) })
      }
    }
    return printTotals(results.map(\.isSuccess), to: console)
  }

  /// Prints how well the bugs were located, and lists the ones that weren't.
  private static func printLocations(of results: [MutationResult], to console: Console) {
    let located: LocationCounts = LocationCounts(results)
    if located.total > 0 { console.writeWrapped(located.summary, indent: 0) }
    for result in results {
      let name: String = result.mutant.name
      if let listing = result.locationAccuracy?.listing, listing.rank == nil {
        let places: String = listing.places.joined(separator: ", ")
        console.writeWrapped("\(name) is blamed on: \(places)", indent: 2)
      }
      if result.locationAccuracy?.namesOwner == false {
        console.writeWrapped("\(name) is blamed on a step that doesn't own its code.", indent: 2)
      }
    }
  }

  /// Runs the entries' experiments without grading the entries.
  private static func runExperiments(of items: [Catalog.Item], _ context: CommandContext)
    async throws -> Int32
  {
    let ungraded = items.filter { !$0.mutant.experiments.isEmpty }.map { item in
      var item = item
      (item.mutant.kind, item.mutant.notes, item.job.steps) = (.experiment, [], [])
      return item
    }
    let results = try await Certifier(context).certify(ungraded)
    context.console.write(results.problems(style: context.console.style))
    return printTotals(results.map(\.isSuccess), to: context.console)
  }

  /// Grades each mutant on its own step, which shows whether every known bug is still caught.
  private static func certifyQuickly(_ chapters: [Chapter], _ context: CommandContext)
    async throws -> Int32
  {
    let items: [Catalog.Item] = try Catalog.mutantsOnOwnSteps(of: chapters, in: context)
    let results: [MutationResult] = try await Certifier(context).certify(items)
    let console: Console = context.console
    console.write(results.problems(style: console.style))
    console.writeWrapped(results.summary, indent: 0)
    return printTotals(results.map(\.isSuccess), to: console)
  }

  /// Prints how many entries passed and failed, and returns the exit code.
  static func printTotals(_ results: [Bool], to console: Console) -> Int32 {
    let failed = results.count { !$0 }
    console.write("\(results.count - failed) passed, \(failed) failed")
    return failed == 0 ? 0 : 1
  }
}

/// A seeded random selection of entries.
struct EntrySample: Hashable {
  let count: Int
  let seed: UInt64

  /// Returns up to `count` random elements, in their original order.
  func draw<Element>(from elements: [Element]) -> [Element] {
    var rng = SeededGenerator(seed: seed)
    return elements.indices.shuffled(using: &rng).prefix(count).sorted().map { elements[$0] }
  }
}

extension Arguments {
  /// Returns the sample that `--sample` and `--seed` specify, or nil if neither is given.
  func sample() throws -> EntrySample? {
    let count = try integer("--sample", in: 1...Int.max)
    let seed = try seed()
    guard let count else {
      guard seed == nil else { throw UsageError("--seed requires --sample.") }
      return nil
    }
    if has("--only") { throw UsageError("--only can't be used with --sample.") }
    return EntrySample(count: count, seed: seed ?? 1)
  }

  fileprivate func rejectConflictingCertifyOptions(isOneStep: Bool) throws {
    func reject(_ options: [String], with other: String) throws {
      guard let option = options.first(where: has) else { return }
      throw UsageError("\(option) can't be used with \(other).")
    }
    if isOneStep {
      try reject(["--generate", "--quick", "--only", "--sample"], with: "a single step")
    }
    if has("--quick") {
      try reject(
        ["--generate", "--experiments", "--engines", "--only", "--sample", "--seed"],
        with: "--quick")
    }
    if has("--experiments") { try reject(["--generate", "--engines"], with: "--experiments") }
    if has("--engines") { try reject(["--generate"], with: "--engines") }
    guard !has("--generate") else { return }
    if let option = ["--list", "--explained"].first(where: has) {
      throw UsageError("\(option) requires --generate.")
    }
  }
}
