package import Grading
internal import Platform
internal import Simulator
internal import SwiftSource

extension Submission {
  /// The number of events to show before a crash or hang.
  private static let lastEventCount: Int = 10

  /// Returns the results with each failure's likely location and the compiler's warnings.
  ///
  /// Only the first failure is shown in full, so only that one is rerun.
  package func explainingFailures(
    in results: [StepResult], launcher: StepLauncher, context: CommandContext
  )
    async -> [StepResult]
  {
    guard let first = results.firstIndex(where: \.isFailure) else { return results }
    async let events = lastEvents(before: results[first], launcher: launcher)
    var explained = results
    // The verdict stands without these details, so an error here isn't worth reporting.
    let localizer = (try? SolutionComparison(self, context: context)).map(FaultLocalizer.init)
    let compiler =
      SubmissionCompiler(runner: launcher.program.executable, context: context)
      ?? SubmissionCompiler(portableFor: launcher.program.executable, context: context)
    for (index, result) in results.enumerated() where result.isFailure {
      if let missing = MissingFunction(of: result.step, in: self, context: context) {
        explained[index].blame(missing)
        continue
      }
      guard let guess = result.location,
        let location = try? await localizer?.locate(
          guess, in: result.step, compiler: index == first ? compiler : nil, launcher: launcher)
      else { continue }
      explained[index].relocate(to: location)
    }
    let facts = await events
    explained[first].violation?.facts += facts
    return await addingWarnings(to: explained, from: launcher.program, in: context)
  }

  /// Replays a crash or hang in a Raft server, whose process ended before it could list any events.
  private func lastEvents(before result: StepResult, launcher: StepLauncher) async -> [Fact] {
    guard result.status != .failed, result.location?.check != nil,
      chapter.features.contains(.cluster), let run = result.violation?.run,
      let transcript = try? await launcher.transcript(
        ofRun: run, in: result.step, of: chapter, target: .learner)
    else { return [] }
    let events = Array(transcript.lines.filter { !$0.isOutput }.enumerated())
    return events.suffix(Self.lastEventCount).map { index, event in
      let text = event.text.printable(maxLength: 300)
      // A random history has its own labels, and anything else is labeled with a server.
      return event.lane.wholeMatch(of: /S\d+/) == nil && !event.lane.isEmpty
        ? Fact(event.lane, text) : Fact("event \(index + 1)", "\(event.lane) \(text)".trimmed)
    }
  }

  /// Returns the first earlier step that fails too, and whose code the failing check uses.
  ///
  /// Returns nil if the bug is known to be in this step.
  func earlierFailure(behind result: StepResult, launcher: StepLauncher) async -> Step? {
    guard result.isFailure, let location = result.location else { return nil }
    let (written, current) = (sourceFiles, renamed.sourceFiles)
    func steps(implementedBy keys: Set<String>) -> [StepID] {
      written.flatMap { path, file in
        file.declarations.filter { keys.contains($0.key) }.compactMap {
          let function = current[path]?.declaration(containingLine: $0.line - 1)?.function
          return function.flatMap { chapter.step(implementing: $0.signature)?.id }
        }
      }
    }
    let blamed = Set(location.suspects.prefix(1).map(\.key))
    if location.evidence != .guess, steps(implementedBy: blamed).contains(result.step.id) {
      return nil
    }
    // A cluster step runs all of the code.
    let used =
      result.step.functions.isEmpty
      ? chapter.steps.map(\.id) : steps(implementedBy: location.reached.union(blamed))
    var launcher = launcher
    launcher.writesPages = false
    for step in chapter.steps where step.id < result.step.id && used.contains(step.id) {
      if (try? await launcher.grade(step, of: chapter, target: .learner))?.isFailure == true {
        return step
      }
    }
    return nil
  }
}
