import Curriculum
import Grading
import Platform
import Testing

@testable import MutationTesting

@Suite(.concurrent) struct LocationThresholdTests {
  private func check(chapter number: Int, _ accuracies: [LocationAccuracy]) throws {
    let chapter: Chapter = try #require(Curriculum.chapter(number))
    let results: [MutationResult] = accuracies.map { accuracy in
      MutationResult(mutant: .reference(for: chapter), grade: .results([], accuracy))
    }
    try LocationThresholds(for: chapter).check(results)
  }

  private func ranked(_ rank: Int?, times count: Int) -> [LocationAccuracy] {
    let accuracy = LocationAccuracy(listing: .init(rank: rank, places: ["a", "b"]))
    return Array(repeating: accuracy, count: count)
  }

  private func directed(_ isRight: Bool, times count: Int) -> [LocationAccuracy] {
    Array(repeating: LocationAccuracy(namesOwner: isRight), count: count)
  }

  @Test func `a run that names fewer bugs, or fewer of them first, is rejected`() throws {
    try check(chapter: 2, ranked(0, times: 8) + ranked(1, times: 1))
    #expect(throws: WorkbookError.self) {
      try check(chapter: 2, ranked(0, times: 8) + ranked(nil, times: 1))
    }
    #expect(throws: WorkbookError.self) {
      try check(chapter: 2, ranked(0, times: 7) + ranked(1, times: 2))
    }
  }

  @Test func `a run in which Next is wrong more often is rejected`() throws {
    try check(chapter: 8, directed(true, times: 173) + directed(false, times: 1))
    #expect(throws: WorkbookError.self) {
      try check(chapter: 8, directed(true, times: 172) + directed(false, times: 2))
    }
    #expect(throws: WorkbookError.self) {
      try check(chapter: 1, directed(true, times: 500) + directed(false, times: 1))
    }
  }

  @Test func `deleting well-located mutants isn't a regression`() throws {
    try check(chapter: 8, directed(true, times: 10) + directed(false, times: 1))
  }
}
