import Curriculum
import Grading
import Platform
import SimulatedTesting

/// The steps that a run grades, which alone decide how it treats the unwritten ones.
struct SelectedSteps: Sendable {
  private static let allIDs: Set<StepID> = Set(Curriculum.chapters.flatMap(\.steps).map(\.id))

  var ids: Set<StepID> = []
  /// Whether `CHAPTER` has left the other chapters out of the build.
  private let hasOneChapter: Bool = TestSelection.current.chapter != nil

  /// Finds the steps before any test runs, because a test can be skipped only then.
  static func listed() async -> Set<StepID> {
    guard TestSelection.current.isNarrowed else { return allIDs }
    // Without the list, each step is still added when its test is prepared.
    return TestSelection.current.steps(amongTestIDs: (try? await TestProcess.listTests()) ?? [])
  }

  func steps(of chapter: Chapter) -> [Step] { chapter.steps.filter { ids.contains($0.id) } }

  func includesAll(of chapter: Chapter) -> Bool { steps(of: chapter) == chapter.steps }

  /// Returns whether the run is about a chapter as a whole, and not about a few of its steps.
  func includesMost(of chapter: Chapter) -> Bool {
    2 * steps(of: chapter).count > chapter.steps.count
  }

  /// Whether the run is about the workbook as a whole, including chapters that aren't started.
  var includesMostOfWorkbook: Bool { !hasOneChapter && 2 * ids.count > Self.allIDs.count }

  var includesWholeWorkbook: Bool { !hasOneChapter && ids == Self.allIDs }

  /// A sentence that names what's missing from a run of most of a chapter, or of the workbook.
  var omissions: String? {
    var names: [String] = []
    for chapter in Curriculum.chapters where includesMostOfWorkbook || includesMost(of: chapter) {
      let missing: [Step] = chapter.steps.filter { !ids.contains($0.id) }
      if missing == chapter.steps {
        names.append("chapter \(chapter.number)")
      } else {
        names += missing.map { "step \($0.number)" }
      }
    }
    return names.isEmpty ? nil : "This run left out \(names.joined(conjunction: "and"))."
  }
}
