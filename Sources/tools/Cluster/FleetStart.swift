internal import Commands
internal import Curriculum
internal import Foundation
internal import Lab
internal import Synchronization

/// What `cluster`, `finale` and `soak` have in common: whose servers, how many, and where.
struct FleetStart {
  let chapter: Chapter
  let subject: Subject
  let servers: Int

  /// How many there may be in the course of time.
  var mostOfServers: Int { Curriculum.withMembership.contains(chapter) ? 20 : servers }

  /// - Parameter chapters: those that the command can run.
  init(
    _ arguments: Arguments, chapters: [Chapter], leastServers: Int = 1, for command: String
  ) throws {
    chapter = try arguments.chapter(among: chapters, for: command)
    subject = arguments.subject
    servers = try arguments.number("--servers", in: leastServers...9) ?? 5
  }

  /// Builds the runner, and prepares the servers in `.workbook/NAME`.
  ///
  /// - Parameters:
  ///   - losesPower: whether servers that save by themselves lose what they have not synced when
  ///     they go down.
  ///   - isLastAbsent: whether the last of servers that take snapshots is started later.
  func fleet(
    _ name: String, in surroundings: Surroundings, keeps: Bool = false, isTraced: Bool = false,
    losesPower: Bool = false, isLastAbsent: Bool = false,
    tell: @escaping @Sendable (EndedServer) -> Void = { _ in }
  ) async throws -> Fleet {
    let runner = try await Grader(surroundings).runner(for: chapter).get()
    var plan = Fleet.Plan(
      runner: runner, chapter: chapter, subject: subject, servers: servers,
      folder: surroundings.url(".workbook/\(name)"), root: surroundings.root)
    plan.isTraced = isTraced
    plan.losesPower = losesPower && Curriculum.withDisks.contains(chapter)
    let isChanging = Curriculum.withMembership.contains(chapter)
    plan.isLastAbsent = isLastAbsent && Curriculum.withSnapshots.contains(chapter) && !isChanging
    plan.spares = mostOfServers - servers
    return try Fleet(plan, keeps: keeps, tell: tell)
  }
}

extension Fleet.Plan {
  /// What is to be typed to play with the same servers.
  var playing: String {
    "cluster" + (chapter.number == Chapter.usual ? "" : " --chapter \(chapter.number)")
      + (subject == .solution ? " --solution" : "")
  }
}

extension Fleet {
  /// Starts the servers, does something with them, and ends them, whatever came of it.
  func run<Result: Sendable>(_ body: () async throws -> Result) async throws -> Result {
    do {
      try await start()
      let result = try await body()
      await stop()
      return result
    } catch {
      if !(error is CancellationError) { await hearLastWords() }
      await stop()
      throw error
    }
  }

  /// Waits for the end of a server that does not answer. One that has crashed does not answer while
  /// it writes where, and its own words say more than what other servers noticed.
  private func hearLastWords() async {
    let deadline = ContinuousClock.now + .seconds(10)
    while ContinuousClock.now < deadline, lastWords.withLock({ $0.isEmpty }) {
      let isSilent = running.contains { status(of: $0) == nil }
      guard isSilent else { return }
      try? await Task.sleep(for: .milliseconds(50))
    }
  }
}
