internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// A solution with one small, automatically generated change that some check should reject.
struct GeneratedMutant: Sendable {
  /// The step, the operator and a hash of the changed lines, such as `4.5-drop-conjunct-1f3a`.
  ///
  /// The ID stays the same if the code moves.
  let id: String
  let chapter: Chapter
  let step: Step
  /// The first changed line.
  let position: SourcePosition
  let diff: LineDiff
  /// The complete mutated file.
  let source: String

  func job(solutionFiles: [String: String]) -> GradingJob {
    var files = solutionFiles
    files[chapter.statePath] = source
    // Grade the mutant's own step first, so we can tell when it's killed only by another step.
    let steps = [step] + chapter.steps.filter { $0 != step }
    return GradingJob(name: id, files: files, chapter: chapter, steps: steps)
  }

  func lines(_ note: String, style: TextStyle) -> [String] {
    style.wrapped("\(position): \(id) \(note)".trimmed, indent: 0, hanging: 2)
      + diff.lines(context: 0).map { sign, text in
        let line = "    \(sign) \(text.trimmed)"
        return sign == "+" ? style.success(line) : sign == "-" ? style.failure(line) : line
      }
  }

  /// Returns every distinct mutant of the functions that learners write, in source order.
  static func all(for chapter: Chapter, solution: ReferenceSolution) -> [GeneratedMutant] {
    let tokens = solution.source.tokens
    var seenSources: Set<String> = [solution.text]
    var idCounts: [String: Int] = [:]
    var mutants: [GeneratedMutant] = []
    for region in solution.regions {
      guard let step = chapter.steps.first(where: { $0.number == region.step }) else { continue }
      let body = FunctionBody(
        tokens.filter { region.body.contains($0.line - 1) }, lines: solution.lines)
      for (name, change) in changes(in: body) {
        let (old, new) = body.lines(affectedBy: change)
        let text = solution.replacingBodies { other in
          guard other.body == region.body else { return Array(solution.lines[other.body]) }
          return solution.lines[other.body.lowerBound..<change.start.line] + new
            + solution.lines[change.end.line + 1..<other.body.upperBound]
        }
        guard seenSources.insert(text).inserted else { continue }
        let code = ([region.function] + old + ["→"] + new).map(\.trimmed)
        let digits = idSuffix(for: code.joined(separator: "\n"))
        let id = "\(step.number)-\(change.kind ?? name)-\(digits)"
        idCounts[id, default: 0] += 1
        let count = idCounts[id] ?? 1
        mutants.append(
          GeneratedMutant(
            id: count == 1 ? id : "\(id)-\(count)", chapter: chapter, step: step,
            position: SourcePosition(file: chapter.solutionPath, line: change.start.line + 1),
            diff: LineDiff(from: old, to: new), source: text))
      }
    }
    return mutants
  }

  /// Returns four hexadecimal digits of the code's 64-bit FNV-1a hash. Don't change the algorithm,
  /// or every ID in `equivalent.md` becomes invalid.
  private static func idSuffix(for code: String) -> String {
    var hash: UInt64 = 0xcbf2_9ce4_8422_2325
    for byte in code.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
    return String(("000" + String(hash ^ (hash >> 32), radix: 16)).suffix(4))
  }

  /// Returns every change and its operator's name, in source order.
  private static func changes(in body: FunctionBody) -> [(String, FunctionBody.Change)] {
    let allChanges = MutationOperator.all.flatMap { mutation in
      mutation.changes(body).map { (mutation.name, $0) }
    }
    // Sorting is stable, so the order of the operators breaks ties.
    return allChanges.sorted { $0.1.start < $1.1.start }
  }
}
