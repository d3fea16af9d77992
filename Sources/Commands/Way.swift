internal import Curriculum
internal import Lab

/// Which steps a learner has chosen to write: every one, or those of the short way to Raft.
enum Way: String {
  case whole, short

  /// Where it is remembered.
  static let memory = ".workbook/way"
}

extension Surroundings {
  /// The way that the learner has chosen last.
  var way: Way {
    let text = try? read(Way.memory)
    return text.flatMap { Way(rawValue: $0.trimmed) }
      ?? .whole
  }

  /// The chapters as that way has them: what it leaves out is extra.
  var chapters: [Chapter] { way == .short ? Curriculum.shortWay : Curriculum.chapters }

  func choose(_ way: Way) throws { try write(way.rawValue + "\n", to: Way.memory) }
}
