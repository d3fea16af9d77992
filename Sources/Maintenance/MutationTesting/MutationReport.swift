internal import CLI
internal import Curriculum
internal import Feedback
internal import Foundation
internal import Grading
internal import Platform

/// The mutation testing results in Tests/Measurements.md, by chapter number.
///
/// A chapter's row is kept until that chapter is recorded again, even if its catalog has changed.
struct MutationReport: Hashable {
  struct CatalogCounts: Hashable {
    var killed, mutants, accepted, variants: Int
    /// How many mutants change a step's code, and for how many of them "Next" names that step.
    var owned: Int = 0
    var directed: Int = 0
    /// Where the counts were measured, or nil if that wasn't in a Git repository.
    var revision: Revision?
    /// Whether the catalog no longer has that many mutants and variants.
    var isBehind: Bool = false

    fileprivate var source: String {
      "\(revision?.description ?? "an unknown commit")\(isBehind ? Self.behindMark : "")"
    }

    fileprivate static let behindMark: String = "; behind the catalog"
  }

  struct GeneratedCounts: Hashable {
    var total, killed, stillborn, equivalent: Int
  }

  /// The number of known bugs that each chapter's checks miss, as listed in `undetectedPath`.
  var undetected: [Int: Int] = [:]
  static let undetectedPath = "Tests/Mutants/not-found-yet.md"
  var catalogCounts: [Int: CatalogCounts] = [:]
  var locationCounts: [Int: LocationCounts] = [:]
  var generatedCounts: [Int: GeneratedCounts] = [:]
  /// The last revision at which every chapter passed in a single run.
  var lastFullRun: Revision?

  init() {}

  /// Parses the output of `lines`, ignoring any other text.
  init(_ lines: [String]) {
    var titles: [String] = []
    for line in lines {
      if line.contains("Last full run: ") { lastFullRun = Revision(describedIn: line) }
      let cells = line.split(separator: "|").map(\.trimmed)
      if cells.first == "Chapter" { titles = cells }
      guard let chapter = cells.first.flatMap({ Int($0.prefix(while: \.isNumber)) }) else {
        continue
      }
      let counts = cells.flatMap { $0.components(separatedBy: " of ") }.compactMap { Int($0) }
      switch (titles, counts.count) {
      case (Self.catalogTitles, 7):
        catalogCounts[chapter] = CatalogCounts(
          killed: counts[0], mutants: counts[1], accepted: counts[3], variants: counts[4],
          owned: counts[6], directed: counts[5], revision: Revision(describedIn: line),
          isBehind: line.contains(CatalogCounts.behindMark))
        if counts[2] > 0 { undetected[chapter] = counts[2] }
      case (Self.catalogTitles, 1) where counts[0] > 0:
        undetected[chapter] = counts[0]
      case (Self.locationTitles, 4):
        locationCounts[chapter] = LocationCounts(
          total: counts[0], named: counts[1], namedFirst: counts[2], places: counts[3])
      case (Self.generatedTitles, 4):
        generatedCounts[chapter] = GeneratedCounts(
          total: counts[0], killed: counts[1], stillborn: counts[2], equivalent: counts[3])
      default: break
      }
    }
  }

  private static let catalogTitles: [String] = [
    "Chapter", "Mutants killed", "Undetected", "Variants accepted", "“Next” is right",
    "Measured at",
  ]
  private static let generatedTitles: [String] = [
    "Chapter", "Generated", "Killed", "Don't compile", "Explained",
  ]
  private static let locationTitles: [String] = [
    "Chapter", "Bugs", "Named", "In the first place", "Places in all",
  ]

  /// The report as Markdown tables, with a row for each chapter.
  var lines: [String] {
    let rows = Curriculum.chapters.map { chapter -> [String] in
      let catalog = catalogCounts[chapter.number]
      return [
        "\(chapter.number) \(chapter.title)",
        catalog.map { "\($0.killed) of \($0.mutants)" } ?? "not run",
        "\(undetected[chapter.number] ?? 0)",
        catalog.map { "\($0.accepted) of \($0.variants)" } ?? "not run",
        catalog.map { "\($0.directed) of \($0.owned)" } ?? "not run",
        catalog?.source ?? "not run",
      ]
    }
    let locations = locationCounts.mapValues { [$0.total, $0.named, $0.namedFirst, $0.places] }
    let generated = generatedCounts.mapValues {
      [$0.total, $0.killed, $0.stillborn, $0.equivalent]
    }
    return RecordedTable.table(Self.catalogTitles, rows)
      + Self.optionalTable(Self.locationTitles, locations)
      + Self.optionalTable(Self.generatedTitles, generated)
      // Only `certify --changed` needs this, so readers don't see it.
      + (lastFullRun.map { ["", "<!-- Last full run: \($0). -->"] } ?? [])
  }

  /// Returns a blank line and a table of the chapters that have counts, if there are any.
  private static func optionalTable(_ titles: [String], _ counts: [Int: [Int]]) -> [String] {
    let rows = Curriculum.chapters.compactMap { chapter in
      counts[chapter.number].map { ["\(chapter.number) \(chapter.title)"] + $0.map(String.init) }
    }
    return rows.isEmpty ? [] : [""] + RecordedTable.table(titles, rows)
  }

  /// Throws if the results of a whole chapter are located less accurately than the recorded ones.
  func rejectWorseLocations(in results: [MutationResult]) throws {
    for number in results.map(\.mutant.step.id.chapter).unique.sorted() {
      let located: [(name: String, accuracy: LocationAccuracy)] = results.compactMap { result in
        guard result.mutant.step.id.chapter == number else { return nil }
        return result.locationAccuracy.map { (result.mutant.name, $0) }
      }
      /// `isRight` returns nil for a mutant that the figure doesn't count.
      func require(
        _ recorded: (right: Int, total: Int)?, _ problem: String,
        _ isRight: (LocationAccuracy) -> Bool?
      ) throws {
        let total: Int = located.count { isRight($0.accuracy) != nil }
        let missed: [String] = located.filter { isRight($0.accuracy) == false }.map(\.name)
        // Deleting a well-located mutant also lowers the share, so there must be more misses too.
        guard let recorded, (total - missed.count) * recorded.total < recorded.right * total,
          missed.count > recorded.total - recorded.right
        else { return }
        throw WorkbookError(
          "Chapter \(number)'s failures are located less accurately than Tests/Measurements.md "
            + "records. \(problem): \(missed.joined(separator: ", ")).")
      }
      let counts: LocationCounts? = locationCounts[number]
      try require(counts.map { ($0.named, $0.total) }, "These don't name the changed code") {
        $0.listing.map { $0.rank != nil }
      }
      try require(counts.map { ($0.namedFirst, $0.total) }, "These don't name it first") {
        $0.listing.map { $0.rank == 0 }
      }
      try require(
        catalogCounts[number].map { ($0.directed, $0.owned) }, "For these, “Next” is wrong",
        \.namesOwner)
    }
  }
}

extension MutationReport {
  /// Replaces the results of the given chapters.
  mutating func record(_ results: [MutationResult], chapters: [Chapter], at revision: Revision?) {
    for chapter in chapters {
      let chapterResults = results.filter { chapter.steps.contains($0.mutant.step) }
      let located = LocationCounts(chapterResults)
      locationCounts[chapter.number] = located.total > 0 ? located : nil
      let variants = chapterResults.filter(\.mutant.isVariant)
      let directions: [Bool] = chapterResults.compactMap(\.locationAccuracy?.namesOwner)
      catalogCounts[chapter.number] = CatalogCounts(
        killed: chapterResults.count { $0.status == .killed },
        mutants: chapterResults.count { $0.mutant.brokenRule != nil },
        accepted: variants.count { $0.status == .accepted }, variants: variants.count,
        owned: directions.count, directed: directions.count { $0 }, revision: revision)
    }
  }

  mutating func record(_ results: [GeneratedResult], chapters: [Chapter]) {
    for chapter in chapters {
      let outcomes = results.filter { chapter.steps.contains($0.mutant.step) }.map(\.outcome)
      generatedCounts[chapter.number] = GeneratedCounts(
        total: outcomes.count, killed: outcomes.count(where: \.isKilled),
        stillborn: outcomes.count { $0 == .stillborn },
        equivalent: outcomes.count(where: \.isEquivalent))
    }
  }

  /// Counts each chapter's undetected bugs, which have headings such as "### name: 4.5.rule".
  private static func countUndetectedBugs(in context: CommandContext) -> [Int: Int] {
    let list = (try? context.read(undetectedPath)) ?? ""
    let headings = list.matches(of: /(?m)^### .*: (\d+)\./)
    return Dictionary(headings.compactMap { Int($0.1) }.map { ($0, 1) }, uniquingKeysWith: +)
  }

  /// Updates what the report says about today's catalogs, none of which takes any grading.
  mutating func compareWithCatalogs(in context: CommandContext) throws {
    undetected = Self.countUndetectedBugs(in: context)
    for chapter in Curriculum.chapters {
      guard let counts = catalogCounts[chapter.number] else { continue }
      let entries: [Mutant] = try Catalog(chapter: chapter, context: context).mutants
      catalogCounts[chapter.number]?.isBehind =
        counts.mutants != entries.count { $0.brokenRule != nil }
        || counts.variants != entries.count(where: \.isVariant)
    }
  }

  /// Reads the report from Tests/Measurements.md, applies `change`, and writes it back.
  static func update(in context: CommandContext, _ change: (inout MutationReport) -> Void) throws {
    var report = MutationReport(try RecordedTable.mutationResults.lines(in: context))
    change(&report)
    try report.compareWithCatalogs(in: context)
    try RecordedTable.mutationResults.write(report.lines, in: context)
  }
}
