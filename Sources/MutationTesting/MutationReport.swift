internal import CLI
internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform

/// What Solutions/FIGURES.md says of the graders, step by step: which known mistakes they find,
/// which right answers they accept, and what became of the generated mutants.
///
/// Each chapter's figures stay as they are until they are recorded anew.
struct MutationReport: Hashable {
  /// The mutants and variants of the catalogue.
  struct CatalogCounts: Hashable {
    var killed, mutants, accepted, variants: Int
  }

  struct GeneratedCounts: Hashable {
    var total, killed, stillborn, equivalent: Int
  }

  /// How many mistakes of each step its checks do not find yet, by number: those that
  /// `notFoundPath` lists. None of the steps that are missing here.
  var undetected: [String: Int] = [:]
  static let undetectedPath = "Tests/Mutants/not-found-yet.md"
  /// Of each step that has been certified, by number.
  var catalog: [String: CatalogCounts] = [:]
  /// Of each step whose generated mutants have all been graded, by number.
  var generated: [String: GeneratedCounts] = [:]
  /// The code with which all chapters last passed in one run.
  var lastFullRun: Revision?

  struct Revision: Hashable {
    let commit: String
    var hasUncommittedChanges = false
  }

  init() {}

  /// Reads what `lines` writes; other lines are for people.
  init(_ lines: [String]) {
    for line in lines {
      if let match = line.wholeMatch(of: /Last full run: commit `([0-9a-f]+)`(.*)\./) {
        lastFullRun = Revision(commit: String(match.1), hasUncommittedChanges: !match.2.isEmpty)
      }
      let cells = line.split(separator: "|").map(\.trimmed)
      guard cells.count == Self.columnTitles.count, Curriculum.step(cells[0]) != nil else {
        continue
      }
      if let count = Int(cells[2]), count > 0 { undetected[cells[0]] = count }
      let numbers = [cells[1], cells[3]].flatMap { $0.components(separatedBy: " of ") }
        .compactMap { Int($0) }
      if numbers.count == 4 {
        catalog[cells[0]] = CatalogCounts(
          killed: numbers[0], mutants: numbers[1], accepted: numbers[2], variants: numbers[3])
      }
      let made = cells[4...].compactMap { Int($0) }
      if made.count == 4 {
        generated[cells[0]] = GeneratedCounts(
          total: made[0], killed: made[1], stillborn: made[2], equivalent: made[3])
      }
    }
  }

  private static let columnTitles = [
    "step", "mutants killed", "not found yet", "variants accepted", "generated", "killed",
    "stillborn", "equivalent",
  ]

  /// A table in Markdown: a row for each chapter, and one for each of its steps.
  var lines: [String] {
    func cells(_ known: CatalogCounts?, _ notFound: Int?, _ generated: GeneratedCounts?) -> [String]
    {
      let first = [
        known.map { "\($0.killed) of \($0.mutants)" } ?? "not run", "\(notFound ?? 0)",
        known.map { "\($0.accepted) of \($0.variants)" } ?? "not run",
      ]
      let second = generated.map { [$0.total, $0.killed, $0.stillborn, $0.equivalent] }
      return first + (second?.map { "\($0)" } ?? Array(repeating: "not run", count: 4))
    }
    let rows = Curriculum.chapters.flatMap { chapter -> [String] in
      let numbers = chapter.steps.map(\.number)
      let sums = cells(
        sum(numbers.map { catalog[$0] }, of: [\.killed, \.mutants, \.accepted, \.variants]),
        numbers.reduce(0) { $0 + (undetected[$1] ?? 0) },
        sum(numbers.map { generated[$0] }, of: [\.total, \.killed, \.stillborn, \.equivalent]))
      return [
        RecordedTable.row((["\(chapter.number) \(chapter.title)"] + sums).map { "**\($0)**" })
      ]
        + numbers.map {
          RecordedTable.row([$0] + cells(catalog[$0], undetected[$0], generated[$0]))
        }
    }
    return [
      RecordedTable.row(Self.columnTitles),
      RecordedTable.row(["---"] + Array(repeating: "---:", count: Self.columnTitles.count - 1)),
    ]
      + rows
      + (lastFullRun.map { ["", $0.summary] } ?? [])
  }

  /// Nil where a part is missing.
  private func sum<Part>(_ parts: [Part?], of figures: [WritableKeyPath<Part, Int>]) -> Part? {
    guard var sum = parts.first ?? nil else { return nil }
    for part in parts.dropFirst() {
      guard let part else { return nil }
      for figure in figures { sum[keyPath: figure] += part[keyPath: figure] }
    }
    return sum
  }
}

// MARK: - What has just been seen

extension MutationReport.Revision {
  /// Describes the working tree. Returns nil outside a git repository.
  init?(of surroundings: CommandContext) async throws {
    let repository = Repository(context: surroundings)
    guard let commit = try await repository.head() else { return nil }
    let changes = try await repository.changes(since: commit)
    self.init(commit: commit, hasUncommittedChanges: changes?.isEmpty == false)
  }

  fileprivate var summary: String {
    "Last full run: commit `\(commit)`\(hasUncommittedChanges ? ", with uncommitted changes" : "")."
  }
}

extension MutationReport {
  /// Replaces the rows of whole chapters.
  mutating func record(_ certificates: [Certificate], of chapters: [Chapter]) {
    for step in chapters.flatMap(\.steps) {
      let own = certificates.filter { $0.mutant.step == step }
      let variants = own.filter(\.mutant.isVariant)
      catalog[step.number] = CatalogCounts(
        killed: own.count { $0.status == .killed },
        mutants: own.count { $0.mutant.brokenRule != nil },
        accepted: variants.count { $0.status == .accepted }, variants: variants.count)
    }
  }

  mutating func record(
    _ results: [(mutant: GeneratedMutant, outcome: GeneratedOutcome)], of chapters: [Chapter]
  ) {
    for step in chapters.flatMap(\.steps) {
      let outcomes = results.filter { $0.mutant.step == step }.map(\.outcome)
      generated[step.number] = GeneratedCounts(
        total: outcomes.count, killed: outcomes.count(where: \.isKilled),
        stillborn: outcomes.count { $0 == .stillborn },
        equivalent: outcomes.count(where: \.isEquivalent))
    }
  }

  /// The list of what is not found yet has a heading for each mistake: "### its-name: 4.5.rule".
  /// Without the file, there is none.
  static func undetected(in surroundings: CommandContext) -> [String: Int] {
    let list = (try? surroundings.read(undetectedPath)) ?? ""
    let headings = list.matches(of: /(?m)^### .*: (\d+\.\d+)/)
    return Dictionary(headings.map { (String($0.1), 1) }, uniquingKeysWith: +)
  }

  /// Has Solutions/FIGURES.md say what `change` makes of what it says now.
  static func update(
    in surroundings: CommandContext, _ change: (inout MutationReport) -> Void
  ) throws {
    var published = MutationReport(try RecordedTable.certificates.lines(in: surroundings))
    change(&published)
    published.undetected = undetected(in: surroundings)
    try RecordedTable.certificates.write(published.lines, in: surroundings)
  }
}
