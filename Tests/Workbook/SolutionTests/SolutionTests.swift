import Curriculum
import Feedback
import Foundation
import Grading
import GradingSupport
import SwiftSource
import Testing

private final class BundleAnchor {}

extension Chapter {
  fileprivate var launcher: StepLauncher {
    StepLauncher.forTests(chapter: self, anchor: BundleAnchor.self)
  }
}

/// The reference solution, graded exactly like a learner's file.
///
/// `SOLUTION=1 swift test` makes the same checks on every commit.
@Suite(.concurrent, .exhaustiveOnly) struct Reference {
  @Test("passes", arguments: Curriculum.chapters.flatMap { chapter in chapter.steps.map(\.number) })
  func passes(_ number: String) async throws {
    let (chapter, step) = try #require(Curriculum.step(number))
    let result = try await chapter.launcher.grade(step, of: chapter, target: .solution)
    #expect(result.status == .passed, "\(ResultFormatter.lines(for: result))")
    #expect(result.notes == [])
  }
}

/// The same seed produces the same output in every process.
@Suite(.concurrent) struct Simulations {
  @Test(
    "print the same output in three processes",
    arguments: Curriculum.chapters.filter { ![nil, .parts].contains($0.simulation?.kind) }, [3, 8])
  func areDeterministic(_ chapter: Chapter, _ seed: Int) async throws {
    var arguments = ["simulate", "\(chapter.number)", "--subject", "solution", "--seed", "\(seed)"]
    if !chapter.scenarios.isEmpty { arguments += ["--servers", "5", "--faults", "random"] }
    let first = try await chapter.launcher.output(for: arguments)
    #expect(first.split(separator: "\n").count > 10)
    for _ in 2...3 { #expect(try await chapter.launcher.output(for: arguments) == first) }
  }

  @Test func `chapter 7's first code block matches the explore command's output`() async throws {
    let chapter = try #require(Curriculum.chapter(7))
    let text = try String(
      contentsOf: StepLauncher.root.appendingPathComponent("Chapters/\(chapter.folder)/README.md"),
      encoding: .utf8)
    let opening = text.components(separatedBy: "```")[1]
    let output = try await chapter.launcher.output(for: ["explore", "7", "--subject", "solution"])
    #expect(output.contains("S3 responds") && opening.contains(output))
  }
}

/// The output of the `rules` command.
@Suite(.concurrent) struct RuleLists {
  @Test("cover every step", arguments: Curriculum.chapters.map(\.number))
  func areComplete(_ number: Int) async throws {
    let chapter = try #require(Curriculum.chapter(number))
    let output = try await chapter.launcher.output(for: [
      "rules", "\(number)", "--subject", "solution",
    ])
    let parts = output.components(separatedBy: "\n\n").filter { !$0.isEmpty }
    #expect(parts.count == chapter.steps.count)
    for (part, step) in zip(parts, chapter.steps) {
      #expect(part.hasPrefix("\(step.heading)\n  - "))
    }
  }

  @Test func `cite the sections of the paper`() async throws {
    let chapter = try #require(Curriculum.chapter(4))
    let output = try await chapter.launcher.output(for: ["rules", "4.4", "--subject", "solution"])
    #expect(output.hasPrefix("4.4 The consistency check\n"))
    #expect(output.contains("(Figure 2, AppendEntries RPC 3)"))
    #expect(!output.contains("4.5"))
  }
}

/// The skeletons match the solutions they were generated from.
@Suite(.concurrent, .requiresUntouchedChapters) struct Skeletons {
  private func text(_ path: String) throws -> String {
    try String(contentsOf: StepLauncher.root.appendingPathComponent(path), encoding: .utf8)
  }

  @Test("match what's generated from the solution", arguments: Curriculum.chapters.map(\.number))
  func areUpToDate(_ number: Int) throws {
    let chapter = try #require(Curriculum.chapter(number))
    #expect(try text(chapter.statePath) == chapter.solution(reading: text).skeleton)
    for file in chapter.inheritedFiles {
      let path = chapter.path(of: file)
      #expect(try text(path) == text(chapter.solutionPath(of: file)))
    }
  }

  /// A step with a `todo` in its source counts as unimplemented however its grader ends. Showing
  /// the runner the solution's source instead reveals what really happened.
  @Test("never crash or hang a grader", arguments: Curriculum.chapters.map(\.number))
  func areGradedSafely(_ number: Int) async throws {
    let chapter = try #require(Curriculum.chapter(number))
    let launcher = StepLauncher(
      program: chapter.launcher.program, root: StepLauncher.root, writesPages: false,
      files: [chapter.statePath: try text(chapter.solutionPath)])
    for result in try await launcher.grade(chapter, target: .learner) {
      #expect(
        [.todo, .failed].contains(result.status), "\(ResultFormatter.lines(for: result))")
    }
  }

  @Test("leave every step unimplemented", arguments: Curriculum.chapters.map(\.number))
  func areUnsolved(_ number: Int) async throws {
    let chapter = try #require(Curriculum.chapter(number))
    let results = try await chapter.launcher.grade(chapter, target: .learner)
    #expect(results.map(\.step) == chapter.steps)
    for result in results {
      #expect(result.status == .todo, "\(result.step.heading)")
      let unimplemented = try #require(result.unfinishedStep?.heading)
      let headings = chapter.steps.map(\.heading)
      let index = try #require(headings.firstIndex(of: unimplemented))
      // A step may depend on an earlier step's handlers, but never on a later step's.
      #expect(headings[index...].contains(result.step.heading), "\(result.step.heading)")
    }
  }
}
