internal import Curriculum
package import Grading
internal import Platform

/// The steps that a learner has chosen to do: the full track or the short track.
package enum Track: String {
  case full, short

  static let path = ".workbook/way"
}

extension CommandContext {
  package var track: Track {
    (try? read(Track.path)).flatMap { Track(rawValue: $0.trimmed) } ?? .full
  }

  /// The chapters on the current track. Steps that the track skips are marked as optional.
  package var chapters: [Chapter] { track == .short ? Curriculum.shortTrack : Curriculum.chapters }

  package func setTrack(_ track: Track) throws { try write(track.rawValue + "\n", to: Track.path) }
}
