/// One line of a run's transcript: an event, or a line that the code printed.
package struct TranscriptLine: Hashable, Sendable {
  package let time: Duration
  /// The server or task, or an empty string if it's unknown.
  package let lane: String
  package let text: String
  package let isOutput: Bool

  package init(time: Duration, lane: String, text: String, isOutput: Bool) {
    (self.time, self.lane, self.text, self.isOutput) = (time, lane, text, isOutput)
  }

  /// The virtual time to the millisecond, as in "1.204 s".
  package var timestamp: String {
    let (seconds, milliseconds) = (time.nanoseconds / 1_000_000)
      .quotientAndRemainder(dividingBy: 1_000)
    return "\(seconds).\(String(1_000 + milliseconds).dropFirst()) s"
  }

  /// The event as it's shown in a debugger's console.
  var liveDescription: String { "[\(timestamp)] \(lane.isEmpty ? "" : lane + ": ")\(text)" }
}
