internal import Grading

/// How well a failure's suspects match the code that a mutant changes.
struct LocationAccuracy: Hashable, Codable, Sendable {
  /// The position of the changed function among the suspects, or nil if it isn't one of them.
  let rank: Int?
  /// The names of the suspects.
  let places: [String]
}

extension LocationAccuracy {
  /// - Parameter changes: The keys of the declarations that the mutant changes.
  init(_ location: FaultLocation?, changes: [String]) {
    let suspects = location?.suspects ?? []
    self.init(rank: suspects.firstIndex { changes.contains($0.key) }, places: suspects.map(\.name))
  }
}

/// How well the bugs in a chapter's differently built answers are located.
struct LocationCounts: Hashable {
  var total, named, namedFirst, withFewPlaces, places: Int

  var summary: String {
    "Of \(total) bugs in differently built answers, \(named) are named, among \(places) places."
  }

  /// Returns whether a smaller share of the bugs is named than in `recorded`.
  ///
  /// Deleting a well-located mutant also lowers the share, so there must be more misses too.
  func isWorse(than recorded: LocationCounts) -> Bool {
    named * recorded.total < recorded.named * total
      && total - named > recorded.total - recorded.named
  }
}

extension LocationCounts {
  init(_ results: [MutationResult]) {
    let all = results.compactMap(\.locationAccuracy)
    self.init(
      total: all.count, named: all.count { $0.rank != nil }, namedFirst: all.count { $0.rank == 0 },
      withFewPlaces: all.count { $0.places.count <= 3 }, places: all.flatMap(\.places).count)
  }
}
