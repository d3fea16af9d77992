import Grading
import Simulator
import SwiftSource

@testable import CommandSupport
@testable import Feedback

/// A way in which learners make an answer their own, without changing what it does.
enum Customization: CaseIterable {
  /// Every written function has a comment and an extra statement, so it isn't the solution's.
  case ownWording
  /// Those statements also call a helper that uses a property of the learner's.
  case ownProperty
  /// The helper is in a file of its own.
  case ownFile
  /// One of the skeleton's properties has another name.
  case renamedProperty

  /// Returns the learner's files with this customization.
  func applied(to learner: GeneratedLearner, seed: Int) throws -> [String: String] {
    let (chapter, path) = (learner.chapter, learner.chapter.statePath)
    var files: [String: String] = learner.files
    let file: SourceFile = SourceFile(files[path] ?? "")
    let solution: ReferenceSolution = try SolutionSet.current.reference(for: chapter)
    let hasHelper: Bool = [.ownProperty, .ownFile].contains(self)
    let bodies: [(function: SourceFile.Function, lines: [String])] = solution.regions.flatMap {
      region in
      solution.implementations(of: region, in: [path: file]).compactMap { _, declaration in
        guard let function = declaration.function, region.state(of: function) != .unwritten else {
          return nil
        }
        let isMember: Bool = declaration.owner == "State" && !declaration.has("static")
        let reminders: [String] = file.body(of: function).prefix { $0.contains(/^ *\/\//) }
        let statement: String = hasHelper && isMember ? "_ = myHelper()" : "_ = 1"
        return (function, reminders + ["    \(statement)  // Mine"] + file.statements(of: function))
      }
    }
    files[path] = file.replacingBodies(bodies)
    guard hasHelper else {
      return self == .renamedProperty ? Self.renamingProperty(in: files, solution, seed) : files
    }
    files[path] = files[path]?.replacing(/(?m)^public (?:actor|struct) State\b.*\{$/) {
      "\($0.output)\n  let myNumber\(chapter.number): Int = 1"
    }
    let helper: String =
      "\nextension State {\n  nonisolated func myHelper() -> Int { myNumber\(chapter.number) }\n}\n"
    files[self == .ownFile ? "Chapters/\(chapter.folder)/Mine.swift" : path, default: ""] += helper
    return files.mapValues { $0.replacing("myHelper", with: "myHelper\(chapter.number)") }
  }

  private static func renamingProperty(
    in files: [String: String], _ solution: ReferenceSolution, _ seed: Int
  ) -> [String: String] {
    var rng: SeededGenerator = SeededGenerator(seed: UInt64(seed))
    let properties: [Declaration] = solution.source.declarations.filter {
      $0.owner == "State" && $0.isStoredProperty && !$0.has("public")
        && ["votes", "waiters", "pendingClients", "lastPersist", "files"].contains($0.name)
    }
    guard !properties.isEmpty else { return files }
    let name: String = rng.pick(from: properties).name
    return files.mapValues { text in
      let tokens: [Token] = SourceFile(text).tokens
      var bytes: [UInt8] = Array(text.utf8)
      for index in tokens.indices.reversed() where tokens[index].text == name {
        let (previous, next) = (tokens[index - 1].text, tokens[index + 1].text)
        let isLabel: Bool = next == ":" && !["var", "let"].contains(previous)
        guard !isLabel, previous != "." || tokens[index - 2].text == "self" else { continue }
        bytes.replaceSubrange(tokens[index].bytes, with: "\(name)OfMine".utf8)
      }
      return String(decoding: bytes, as: UTF8.self)
    }
  }
}
