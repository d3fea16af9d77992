internal import Grading
internal import Platform
internal import Synchronization

/// Counts the steps that have been graded, and reports a hang without waiting for the others.
///
/// An endless loop takes seconds to detect, and most of a chapter's steps may run into it.
final class GradingProgress: Sendable {
  private let chapter: Chapter
  private let announcesHangs: Bool
  private let onHang: (@Sendable (String) -> Void)?
  private let style: TextStyle
  private let activity: String
  private let indicator: ProgressIndicator
  private let results: Mutex<[StepResult]>

  /// - Parameter onHang: Receives the notice, which is otherwise printed.
  init(
    _ chapter: Chapter, after known: [StepResult] = [], announcesHangs: Bool, console: Console,
    onHang: (@Sendable (String) -> Void)? = nil
  ) {
    self.chapter = chapter
    results = Mutex(known)
    self.announcesHangs = announcesHangs
    self.onHang = onHang
    style = console.style
    activity = "grading chapter \(chapter.number) …"
    indicator = ProgressIndicator(activity, console: console)
  }

  func add(_ result: StepResult) {
    results.withLock { results in
      results.append(result)
      let hung: [StepResult] = results.filter(\.hasHung)
      let located: [StepResult] = hung.filter { $0.location?.suspects.isEmpty == false }
      if announcesHangs, located.map(\.step) == [result.step] {
        if let onHang {
          onHang(notice(for: result))
        } else {
          indicator.announce(notice(for: result))
        }
      }
      var status: String = "\(activity) \(results.count) of \(chapter.steps.count) steps"
      if announcesHangs, !hung.isEmpty {
        status += ", \(hung.map(\.step.id).sorted().joined(conjunction: "and")) hung"
      }
      indicator.update(status)
    }
  }

  private func notice(for hang: StepResult) -> String {
    var sentences: [String] = ["Step \(hang.step.number) hung."]
    if let summary = hang.violation?.summary { sentences.append(summary) }
    if let suspect = hang.location?.suspects.first, let position = hang.position {
      let opening: String = hang.location?.evidence == .guess ? "The best guess is" : "Look in"
      sentences.append("\(opening) \(suspect.name): \(style.location(position))")
    }
    return sentences.joined(separator: " ").escapingControlCharacters
  }

  func end() { indicator.end() }
}
