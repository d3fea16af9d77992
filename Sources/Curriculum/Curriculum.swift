package import Grading
internal import Platform

/// The workbook's chapters.
package enum Curriculum {
  package static let chapters = [
    Chapter.tasks, .counter, .elections, .replication, .disks, .consistency, .clients, .reads,
    .snapshots, .membership,
  ]

  /// The chapters whose graders have a model checker, for `search`.
  package static let searchableChapters: [Chapter] = [.elections, .replication]

  package static func chapter(_ number: Int) -> Chapter? { chapters.first { $0.number == number } }

  package static func step(_ number: String) -> (chapter: Chapter, step: Step)? {
    for chapter in chapters {
      if let step = chapter.steps.first(where: { $0.number == number }) { return (chapter, step) }
    }
    return nil
  }

  package static func chapters(with feature: Chapter.Feature) -> [Chapter] {
    chapters.filter { $0.features.contains(feature) }
  }
}

extension [Chapter] {
  /// A phrase such as "chapters 3 and 4".
  package var listDescription: String { "chapters " + map(\.number).joined(conjunction: "and") }

  /// A phrase such as "3, 4 or 5".
  package var choiceDescription: String { map(\.number).joined(conjunction: "or") }
}
