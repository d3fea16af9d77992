internal import Commands
internal import Foundation
internal import Lab
internal import Platform

/// Grades mistakes and variants as if each were a learner's file.
struct Certifier: Sendable {
  enum Grade: Sendable {
    case verdicts([Verdict])
    case doesNotCompile(String)
  }

  let surroundings: Surroundings

  /// Grades all `entries`; the grades stand in the same order.
  ///
  /// - Parameters:
  ///   - name: of the module that they are compiled to, one for each chapter. Other entries take
  ///     another, so that only what has changed is compiled again.
  ///   - found: called with each grade as it comes, and the entry's place in the list.
  func grade(
    _ entries: [Entry], as name: String, found: (Int, Grade) -> Void = { _, _ in }
  ) async throws -> [Grade] {
    try EntryModule.reserveAll(in: surroundings)
    var grades: [Int: Grade] = [:]
    let start = surroundings.clock.now
    func note(_ index: Int, _ grade: Grade) {
      grades[index] = grade
      found(index, grade)
      let seconds = surroundings.clock.now.timeIntervalSince(start)
      let left = seconds / Double(grades.count) * Double(entries.count - grades.count)
      surroundings.screen.progress(
        "certifying … \(grades.count) of \(entries.count), about \(Int(left.rounded(.up))) s left",
        isNews: grades.count % 10 == 0)
    }
    defer { surroundings.screen.endProgress() }
    for (chapter, own) in Dictionary(grouping: entries.indices, by: { entries[$0].chapter })
      .sorted(by: { $0.key.number < $1.key.number })
    {
      let module = EntryModule(name: "\(name)\(chapter.number)", surroundings: surroundings)
      // Rules of Raft are judged in thousands of situations. With so many servers, that takes
      // longer than an optimized build.
      let built = try await module.build(
        own.map { entries[$0] }, isOptimized: own.count > 60 && !chapter.faults.isEmpty)
      for index in own {
        guard let error = built.errors[entries[index].name] else { continue }
        note(index, .doesNotCompile(error))
      }
      try await withThrowingTaskGroup(of: (Int, [Verdict]).self) { group in
        for (begun, index) in own.filter({ grades[$0] == nil }).enumerated() {
          if begun >= ProcessInfo.processInfo.activeProcessorCount,
            let (index, verdicts) = try await group.next()
          {
            note(index, .verdicts(verdicts))
          }
          group.addTask {
            (index, try await verdicts(on: entries[index], in: module, by: built.runner))
          }
        }
        for try await (index, verdicts) in group { note(index, .verdicts(verdicts)) }
      }
    }
    return entries.indices.compactMap { grades[$0] }
  }

  private func verdicts(
    on entry: Entry, in module: EntryModule, by runner: URL
  ) async throws -> [Verdict] {
    let examiner = Examiner(
      runner: runner, root: surroundings.root, draws: false, runs: entry.runs, files: entry.files)
    let subject = Subject(rawValue: "\(module.name).\(entry.holderName)")
    var verdicts: [Verdict] = []
    for step in entry.steps {
      verdicts.append(try await examiner.verdict(on: step, of: entry.chapter, subject: subject))
      if verdicts.last?.isSettled == false { break }
    }
    return verdicts
  }
}
