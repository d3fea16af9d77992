internal import BuildAdvice
internal import Curriculum
internal import Feedback
internal import Foundation
internal import Grading
internal import Platform

/// The reference solutions' files that have changed, perhaps by accident.
///
/// The graders don't depend on them, so only the commands that show, copy or run a solution warn.
/// An edit can't make a correct answer fail, as long as the workbook builds and finds each step.
struct EditedSolutions {
  private static let maxNamedFiles: Int = 10

  /// Names the files.
  let problem: String
  /// Says how to undo the changes.
  let remedy: String

  /// Returns nil if these chapters' solutions aren't known to have changed.
  init?(of chapters: [Chapter], context: CommandContext) async {
    let folders: [String] = chapters.map { "Solutions/\($0.folder)" }
    let ownFiles = OwnFiles(root: context.root, environment: context.environment)
    guard !folders.isEmpty, let changes = await ownFiles.changes(in: folders),
      changes.paths.contains(where: { !$0.hasSuffix("/Commentary.md") })
    else { return nil }

    let isInRoot: Bool = context.currentDirectory.realPath.path == context.root.realPath.path
    let place: String = isInRoot ? "" : " in \(context.root.path)"
    problem = Self.description(of: changes, context: context).escapingControlCharacters
    remedy =
      "To undo that, run `\(changes.command)`\(place). \(changes.note)".escapingControlCharacters
  }

  private static func description(of changes: OwnFiles.Changes, context: CommandContext) -> String {
    var names: [String] = changes.paths
    if names.count > maxNamedFiles + 1 {
      names = names.prefix(maxNamedFiles) + ["\(names.count - maxNamedFiles) other files"]
    }
    let subject: String = names.joined(conjunction: "and")
    let isPlural: Bool = names.count > 1
    if changes.isSinceArchive {
      let verb: String = isPlural ? "differ" : "differs"
      return "\(subject) \(verb) from the archive that the workbook made at its first build."
    }
    var actions: [String] = []
    if changes.paths.contains(where: context.fileExists) { actions.append("edited") }
    if !changes.paths.allSatisfy(context.fileExists) { actions.append("deleted") }
    return "\(subject) \(isPlural ? "were" : "was") \(actions.joined(separator: " or ")) after "
      + "the last commit, so the reference solution may be wrong."
  }
}

extension Arguments {
  /// The chapters whose solutions this command shows, copies or runs.
  func chaptersOfUsedSolutions(in context: CommandContext) -> [Chapter] {
    // The solution supplies any inherited file that a learner hasn't sent.
    let folders: [String] = commandName == "board" ? positionals : learnerFolders
    let sent: [LearnerWork] = folders.compactMap { try? context.forLearner(in: $0).learnerWork }
    return requestedSolutions
      + namedChapters.filter { chapter in sent.contains { !$0.suppliedFiles(of: chapter).isEmpty } }
  }

  private var requestedSolutions: [Chapter] {
    switch commandName {
    case "diff", "reset", "update":
      return namedChapters
    case "carry":
      // With --solution, it's what a maintainer runs after editing a solution on purpose.
      return has("--solution") ? [] : namedChapters
    default:
      let checkers: [Chapter] = Curriculum.chapters.filter {
        values["--checker"] == "solution" && $0.simulation?.kind == .clients
      }
      return (has("--solution") ? namedChapters : []) + checkers
    }
  }

  /// The chapter that the command is about, or every chapter if the command line doesn't say.
  private var namedChapters: [Chapter] {
    let named: Chapter? =
      switch commandName {
      case "cluster", "finale", "soak", "compose": try? chapter(among: Curriculum.chapters)
      case "board", "records": nil
      default:
        positionals.first.flatMap { Int($0.prefix { $0 != "." }) }.flatMap(Curriculum.chapter)
      }
    return named.map { [$0] } ?? Curriculum.chapters
  }
}
