package import Lab

/// A run of a simulated cluster, as `simulate` is asked for it.
package struct Cast {
  package let chapter: Chapter
  package let subject: Subject
  package var seed: UInt64
  package let servers: Int
  let faults: String
  /// Which of the random faults are kept, in the runner's words.
  let kept: [String]
  /// Which messages are lost besides, in the runner's words.
  let lost: [String]
  /// What is done by hand besides.
  package var byHand: HandMadeFaults?

  /// In the runner's words.
  package var words: [String] {
    [
      "simulate", "\(chapter.number)", "--seed", "\(seed)", "--servers", "\(servers)",
      "--faults", faults,
    ] + kept + lost + (byHand.map { ["--by-hand", $0.description] } ?? [])
  }
}
