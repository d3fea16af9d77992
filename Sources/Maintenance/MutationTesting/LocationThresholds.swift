internal import Grading
internal import Platform

/// How accurately a chapter's known bugs must be located for a full `certify` to pass.
///
/// The ranking of suspects was tuned on these bugs, so the rates say nothing about new ones.
struct LocationThresholds {
  struct Rate {
    let right: Int
    let total: Int

    static let always: Rate = Rate(right: 1, total: 1)
  }

  private let chapter: Int
  /// Of the bugs in a step's function or its helpers, how many lead "Next" to a step that writes or
  /// revisits that function. Most of them change only one function, which makes them easy to place.
  private var directed: Rate = .always
  /// Of the bugs in `Tests/Mutants/Different`, how many have their function among the places that
  /// the failure lists. A function that no longer sets a property isn't among the property's
  /// writers, so the ranking misses some bugs that delete a line.
  private var named: Rate = .always
  /// Of the same bugs, how many have their function in the first place.
  private var namedFirst: Rate = .always

  init(for chapter: Chapter) {
    self.chapter = chapter.number
    switch chapter.number {
    case 2:
      namedFirst = Rate(right: 8, total: 9)
    case 3:
      directed = Rate(right: 257, total: 259)
      named = Rate(right: 9, total: 11)
      namedFirst = Rate(right: 9, total: 11)
    case 4:
      directed = Rate(right: 280, total: 283)
      named = Rate(right: 22, total: 23)
      namedFirst = Rate(right: 21, total: 23)
    case 8: directed = Rate(right: 173, total: 174)
    case 9: directed = Rate(right: 259, total: 260)
    case 10: directed = Rate(right: 249, total: 250)
    default: break
    }
  }

  /// Throws if the results of the whole chapter fall short of a threshold.
  func check(_ results: [MutationResult]) throws {
    try require(named, of: results, else: "These don't name the changed code") { accuracy in
      accuracy.listing.map { $0.rank != nil }
    }
    try require(namedFirst, of: results, else: "These don't name it first") { accuracy in
      accuracy.listing.map { $0.rank == 0 }
    }
    try require(directed, of: results, else: "For these, “Next” is wrong", \.namesOwner)
  }

  /// - Parameter isRight: Returns nil for a mutant that the rate doesn't count.
  private func require(
    _ rate: Rate, of results: [MutationResult], else problem: String,
    _ isRight: (LocationAccuracy) -> Bool?
  ) throws {
    let total: Int = results.count { $0.locationAccuracy.flatMap(isRight) != nil }
    let missed: [String] = results.filter { $0.locationAccuracy.flatMap(isRight) == false }
      .map(\.mutant.name)
    // Deleting a well-located mutant also lowers the rate, so there must be more misses too.
    guard (total - missed.count) * rate.total < rate.right * total,
      missed.count > rate.total - rate.right
    else { return }
    throw WorkbookError(
      "Chapter \(chapter)'s failures are located less accurately than LocationThresholds.swift "
        + "requires. \(problem): \(missed.joined(separator: ", ")).")
  }
}
