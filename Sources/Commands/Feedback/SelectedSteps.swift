internal import Curriculum
package import Grading
internal import Platform

/// The steps that `swift test` grades, which decide how it treats the unwritten ones.
///
/// An unwritten step doesn't fail a run that's about the workbook, once the learner has started. It
/// fails one that's about its chapter unless it's optional, and always fails a narrower one.
package struct SelectedSteps: Sendable {
  package static let allIDs: Set<StepID> = Set(Curriculum.chapters.flatMap(\.steps).map(\.id))

  package var ids: Set<StepID> = []
  /// Whether `CHAPTER` has left the other chapters out of the build.
  private let hasOneChapter: Bool
  /// Whether the command asks for some tests. One that only skips some is still about the rest.
  private let hasFilter: Bool
  /// Whether the learner has written any step of any chapter.
  package var hasWrittenAnyStep: Bool = true

  package init(hasOneChapter: Bool, hasFilter: Bool) {
    self.hasOneChapter = hasOneChapter
    self.hasFilter = hasFilter
  }

  package func steps(of chapter: Chapter) -> [Step] { chapter.steps.filter { ids.contains($0.id) } }

  package func includesAll(of chapter: Chapter) -> Bool { steps(of: chapter) == chapter.steps }

  /// Returns whether the run is about a chapter as a whole, and not about a few of its steps.
  package func isAbout(_ chapter: Chapter) -> Bool {
    let count: Int = steps(of: chapter).count
    return hasFilter ? 2 * count > chapter.steps.count : count > 0
  }

  /// Whether the run is about the workbook as a whole, including chapters that aren't started.
  package var isAboutWorkbook: Bool {
    !hasOneChapter && (!hasFilter || 2 * ids.count > Self.allIDs.count)
  }

  package var includesWholeWorkbook: Bool { !hasOneChapter && ids == Self.allIDs }

  /// A sentence that names what's missing from a run of most of a chapter, or of the workbook.
  package var omissions: String? {
    var names: [String] = []
    for chapter in Curriculum.chapters where isAboutWorkbook || isAbout(chapter) {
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
