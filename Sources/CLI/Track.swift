internal import Curriculum
internal import Grading
internal import Platform

/// Which steps a learner has chosen to write: every one, or those of the short way to Raft.
enum Track: String {
  case whole, short

  /// Where it is remembered.
  static let path = ".workbook/way"
}

extension CommandContext {
  /// The way that the learner has chosen last.
  var track: Track {
    let text = try? read(Track.path)
    return text.flatMap { Track(rawValue: $0.trimmed) }
      ?? .whole
  }

  /// The chapters as that way has them: what it leaves out is extra.
  var chapters: [Chapter] { track == .short ? Curriculum.shortTrack : Curriculum.chapters }

  func setTrack(_ way: Track) throws { try write(way.rawValue + "\n", to: Track.path) }
}
