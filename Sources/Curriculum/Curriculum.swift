package import Grading

/// Everything there is to learn here, in order.
package enum Curriculum {
  package static let chapters = [
    Chapter.tasks, .counter, .elections, .replication, .disks, .consistency, .clients, .reads,
    .snapshots, .membership,
  ]

  package static func chapter(_ number: Int) -> Chapter? {
    chapters.first { $0.number == number }
  }

  package static func step(_ number: String) -> (chapter: Chapter, step: Step)? {
    for chapter in chapters {
      if let step = chapter.steps.first(where: { $0.number == number }) { return (chapter, step) }
    }
    return nil
  }

  /// The chapters that show clusters in which something goes wrong.
  package static var withFaults: [Chapter] { chapters.filter { !$0.scenarios.isEmpty } }

  /// Those of them whose servers the learner writes, each going on from the one before.
  package static var withServers: [Chapter] {
    withFaults.filter { chapter in
      chapter.predecessor != nil || chapters.contains { $0.predecessor == chapter.number }
    }
  }

  /// The chapters whose servers can run as processes: in chapter 7 these are given, and run the
  /// learner's state machine.
  package static var withClusters: [Chapter] {
    chapters.filter { withServers.contains($0) || withSessions.contains($0) }
  }

  /// Those of them whose servers take commands.
  package static var withStores: [Chapter] { withClusters.filter { $0 != .elections } }

  /// Those of them whose leaders read without an entry in the log.
  package static var withReads: [Chapter] { [.reads] }

  /// Those of them whose servers know their clients.
  package static var withSessions: [Chapter] { [.clients, .snapshots, .membership] }

  /// Those of them whose servers save by themselves.
  package static var withDisks: [Chapter] { [.disks, .snapshots, .membership] }

  /// Those of them whose servers take snapshots.
  package static var withSnapshots: [Chapter] { [.snapshots, .membership] }

  /// Those of them whose servers come and go.
  package static var withMembership: [Chapter] { [.membership] }
}

extension [Chapter] {
  /// "chapters 3 and 4", in the middle of a sentence.
  package var listDescription: String {
    let numbers = map { "\($0.number)" }
    return "chapters " + numbers.dropLast().joined(separator: ", ") + " and " + (numbers.last ?? "")
  }

  /// "3, 4 or 5".
  package var choiceDescription: String {
    let numbers = map { "\($0.number)" }
    let first = numbers.dropLast().joined(separator: ", ")
    return (first.isEmpty ? "" : first + " or ") + (numbers.last ?? "")
  }
}
