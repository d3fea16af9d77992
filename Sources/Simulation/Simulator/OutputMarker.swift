/// The markers that `RunLog` puts in a grading process's output.
///
/// A marker starts with a record separator, has tab-separated fields, and ends with a newline.
package enum OutputMarker {
  package static let runPrefix: String = "\u{1E}run\t"
  package static let forwardedPrefix: String = "\u{1E}forwarded\t"

  package static func marker(run: Int) -> String { "\(runPrefix)\(run)\n" }

  static func marker(event: TranscriptLine) -> String {
    let text =
      event.text.utf8.contains(0x0A) ? event.text.replacing("\n", with: " ") : event.text
    return "\u{1E}event\t\(event.time.nanoseconds)\t\(event.lane)\t\(text)\n"
  }

  static func marker(printedBy lane: String, at nanoseconds: Int64) -> String {
    "\u{1E}print\t\(nanoseconds)\t\(lane)\t\n"
  }

  /// Returns the marker that follows a `print` which the run's timeline repeats.
  static func marker(forwardedLines count: Int) -> String { "\(forwardedPrefix)\(count)\n" }
}
