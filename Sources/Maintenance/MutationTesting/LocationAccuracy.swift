internal import Grading

/// How well a failure's directions match the code that a mutant changes.
struct LocationAccuracy: Hashable, Codable, Sendable {
  /// The places that a failure lists. A function and its helpers are one place.
  struct Listing: Hashable, Codable, Sendable {
    /// The position of the place with the changed function, or nil if there's none.
    let rank: Int?
    let places: [String]
  }

  /// Nil unless the bug is in a differently built answer.
  var listing: Listing?
  /// Whether "Next" names a step that owns changed code, or nil if none of the chapter's does.
  var namesOwner: Bool?
}

extension LocationAccuracy.Listing {
  /// - Parameter changes: The keys of the declarations that the mutant changes.
  init(_ location: FaultLocation?, changes: [String]) {
    let suspects: [Suspect] = location?.suspects ?? []
    self.init(
      rank: suspects.firstIndex { $0.withHelpers.contains { changes.contains($0.key) } },
      places: suspects.map(\.name))
  }
}

/// How well the bugs in a chapter's differently built answers are located.
struct LocationCounts: Hashable {
  var total, named, places: Int

  var summary: String {
    "Of \(total) bugs in differently built answers, \(named) are named, among \(places) places."
  }
}

extension LocationCounts {
  init(_ results: [MutationResult]) {
    let all: [LocationAccuracy.Listing] = results.compactMap(\.locationAccuracy?.listing)
    self.init(
      total: all.count, named: all.count { $0.rank != nil }, places: all.flatMap(\.places).count)
  }
}
