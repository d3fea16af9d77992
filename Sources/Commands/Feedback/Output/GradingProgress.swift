internal import Grading
internal import Platform
internal import Synchronization

/// Counts the steps that have been graded, and reports a hang without waiting for the others.
///
/// An endless loop takes seconds to detect, and most of a chapter's steps may run into it.
final class GradingProgress: Sendable {
  private let chapter: Chapter
  private let announcesHangs: Bool
  private let activity: String
  private let indicator: ProgressIndicator
  private let results: Mutex<[StepResult]> = Mutex([])

  init(_ chapter: Chapter, announcesHangs: Bool, console: Console) {
    self.chapter = chapter
    self.announcesHangs = announcesHangs
    activity = "grading chapter \(chapter.number) …"
    indicator = ProgressIndicator(activity, console: console)
  }

  func add(_ result: StepResult) {
    results.withLock { results in
      results.append(result)
      let hung: [StepResult] = results.filter {
        $0.status == .timeout && $0.location?.isSlowToRerun == true
      }
      if announcesHangs, hung.map(\.step) == [result.step], let summary = result.violation?.summary
      {
        indicator.announce("Step \(result.step.number) hung. \(summary.escapingControlCharacters)")
      }
      var status: String = "\(activity) \(results.count) of \(chapter.steps.count) steps"
      if !hung.isEmpty {
        status += ", \(hung.map(\.step.id).sorted().joined(conjunction: "and")) hung"
      }
      indicator.update(status)
    }
  }

  func end() { indicator.end() }
}
