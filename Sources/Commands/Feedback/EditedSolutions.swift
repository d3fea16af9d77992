internal import BuildAdvice
internal import Foundation
package import Grading
internal import Platform

/// The reference solutions' Swift files that differ from their originals.
///
/// The graders run a solution beside the learner's code, so one that's been edited by accident can
/// fail a correct answer. Looking for them starts a process, so don't do it after a pass.
package struct EditedSolutions: Sendable {
  private static let maxNamedFiles: Int = 2

  /// Names the files, and says why that matters.
  package let problem: String
  /// Says how to restore them.
  package let remedy: String

  /// Returns nil if these chapters' solutions are unchanged, or if the originals aren't known.
  package init?(of chapters: [Chapter], context: CommandContext) async {
    let folders: [String] = chapters.map { "Solutions/\($0.folder)" }
    let ownFiles = OwnFiles(root: context.root, environment: context.environment)
    guard !folders.isEmpty, let changes = await ownFiles.changes(in: folders) else { return nil }
    let paths: [String] = changes.paths.filter { $0.hasSuffix(".swift") }
    guard !paths.isEmpty else { return nil }

    var names: [String] = paths
    var targets: [String] = paths
    if paths.count > Self.maxNamedFiles {
      names = [paths[0], "\(paths.count - 1) other files in Solutions"]
      targets = ["Solutions"]
    }
    let (verb, pronoun) = paths.count == 1 ? ("was", "it") : ("were", "them")
    let command: String = ([changes.command] + targets.map(\.shellQuoted)).joined(separator: " ")
    let isInRoot: Bool = context.currentDirectory.realPath.path == context.root.realPath.path
    let place: String = isInRoot ? "" : " in \(context.root.path)"
    problem = "\(names.joined(conjunction: "and")) \(verb) edited, so correct code may fail."
    remedy = "To restore \(pronoun), run `\(command)`\(place).".escapingControlCharacters
  }

  package var text: String { "\(problem) \(remedy)" }

  package func lines(style: TextStyle) -> [String] {
    style.wrapped(problem, indent: 0) + style.wrapped(remedy, indent: 0)
  }
}

extension CommandContext {
  /// Returns the lines that end a report on chapters that don't pass. Usually there are none.
  package func solutionWarning(for chapters: [Chapter]) async -> [String] {
    guard let edits = await EditedSolutions(of: chapters, context: self) else { return [] }
    return [""] + edits.lines(style: console.style)
  }

  /// Warns on standard error instead, for a command whose output is JSON or has been cut short.
  package func warnAboutSolutions(of chapters: [Chapter]) async {
    if let edits = await EditedSolutions(of: chapters, context: self) {
      console.writeWarning(edits.text)
    }
  }
}
