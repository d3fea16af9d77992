internal import Commands
internal import Curriculum
internal import Foundation
internal import Lab
internal import Platform

/// How long learners wait who have just cloned the workbook, and then each time that they save.
extension Bench {
  func builds() async throws -> [Figure] {
    let check = ["swift", "run", "workbook", "check", "1.1"]
    let test = ["swift", "test", "--filter", "Chapter1"]
    let first = try await withClone { folder in
      let first = try await time(check, in: folder)
      return [
        Figure("clone to the first verdict, `check 1.1`", .seconds(first), wanted: .atMost(90)),
        Figure(
          "save to verdict, `watch 1.1`", .seconds(try await watch(in: folder)),
          wanted: .atMost(1)),
        Figure(
          "save to verdict, `swift run workbook check 1.1`",
          .seconds(try await median { try await time(check, in: folder, saving: $0) }),
          wanted: .atMost(2)),
      ]
    }
    return try await first
      + withClone { folder in
        [
          Figure(
            "clone to the first verdict, `swift test --filter Chapter1`",
            .seconds(try await time(test, in: folder))),
          Figure(
            "save to verdict, `swift test --filter Chapter1`",
            .seconds(try await median { try await time(test, in: folder, saving: $0) })),
        ]
      }
  }

  /// A fresh clone, in which chapter 1 is written: then a command that grades it does not fail.
  private func withClone<Result>(_ body: (URL) async throws -> Result) async throws -> Result {
    try await withFolder { folder in
      try await run("git", ["clone", "--quiet", surroundings.root.path, folder.path])
      try save(0, in: folder)
      return try await body(folder)
    }
  }

  /// Saves chapter 1 with a line that was not there before.
  private func save(_ edit: Int, in folder: URL) throws {
    let chapter = Curriculum.chapters[0]
    let line = "    var contents: [String] = []\n"
    let text = try MarkedSource(surroundings.read(chapter.solutionPath)).stripped
      .replacingOccurrences(of: line, with: line + "    contents.reserveCapacity(\(edit))\n")
    try Data(text.utf8).write(
      to: folder.appendingPathComponent(chapter.statePath), options: .atomic)
  }

  private func time(_ words: [String], in folder: URL, saving edit: Int? = nil) async throws
    -> Duration
  {
    if let edit { try save(edit, in: folder) }
    let start = ContinuousClock.now
    try await run(words[0], Array(words.dropFirst()), in: folder)
    return ContinuousClock.now - start
  }

  private func median(_ measure: (Int) async throws -> Duration) async throws -> Duration {
    var times: [Duration] = []
    for edit in 1...3 { times.append(try await measure(edit)) }
    return times.sorted()[1]
  }

  /// From saving to the moment at which `watch` has shown the verdict.
  private func watch(in folder: URL) async throws -> Duration {
    let (verdicts, shown) = AsyncStream<ContinuousClock.Instant>.makeStream()
    let child = surroundings.program("swift", ["run", "workbook", "watch", "1.1"], in: folder)
    let watch = Task {
      defer { shown.finish() }
      return try await child.run { line in
        // The last line that it writes, each time.
        if line.hasPrefix("Watching ") { shown.yield(.now) }
      }
    }
    defer { watch.cancel() }
    var next = verdicts.makeAsyncIterator()
    _ = await next.next()
    return try await median { edit in
      let start = ContinuousClock.now
      try save(10 + edit, in: folder)
      guard let end = await next.next() else { throw Trouble("`watch` has ended.") }
      return end - start
    }
  }
}
