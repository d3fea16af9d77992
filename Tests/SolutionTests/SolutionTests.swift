import Curriculum
import Foundation
import Grading
import SwiftSource
import Testing

private final class Anchor {}

extension Chapter {
  fileprivate var stepRunner: StepRunner { StepRunner.forTests(of: self, anchor: Anchor.self) }
}

/// The reference, graded exactly as a learner's file is.
@Suite(.concurrent) struct Reference {
  @Test("passes", arguments: Curriculum.chapters.flatMap { chapter in chapter.steps.map(\.number) })
  func passes(_ number: String) async throws {
    let (chapter, step) = try #require(Curriculum.step(number))
    let verdict = try await chapter.stepRunner.grade(step, of: chapter, target: .solution)
    #expect(verdict.status == .passed, Comment(rawValue: ResultFormatter.testOutput(for: verdict)))
    #expect(verdict.notes == [])
  }
}

/// The same seed gives the same story, in every process.
@Suite(.concurrent) struct Stories {
  @Test(
    "are told alike by three processes",
    arguments: Curriculum.chapters.filter { ![nil, .parts].contains($0.simulation?.kind) }, [3, 8])
  func areRepeated(_ chapter: Chapter, _ seed: Int) async throws {
    var words = ["simulate", "\(chapter.number)", "--subject", "solution", "--seed", "\(seed)"]
    if !chapter.scenarios.isEmpty { words += ["--servers", "5", "--faults", "random"] }
    let first = try await chapter.stepRunner.output(for: words)
    #expect(first.split(separator: "\n").count > 10)
    for _ in 2...3 { #expect(try await chapter.stepRunner.output(for: words) == first) }
  }

  @Test func `chapter 7 opens with what explore 7 shows`() async throws {
    let chapter = try #require(Curriculum.chapter(7))
    let text = try String(
      contentsOf: StepRunner.root().appendingPathComponent("Chapters/\(chapter.folder)/README.md"),
      encoding: .utf8)
    let opening = text.components(separatedBy: "```")[1]
    let shown = try await chapter.stepRunner.output(for: ["explore", "7", "--subject", "solution"])
    #expect(shown.contains("S3 answers") && opening.contains(shown))
  }
}

/// What `rules` shows.
@Suite(.concurrent) struct RuleLists {
  @Test("have something for every step", arguments: Curriculum.chapters.map(\.number))
  func areComplete(_ number: Int) async throws {
    let chapter = try #require(Curriculum.chapter(number))
    let shown = try await chapter.stepRunner.output(for: [
      "rules", "\(number)", "--subject", "solution",
    ])
    let parts = shown.components(separatedBy: "\n\n").filter { !$0.isEmpty }
    #expect(parts.count == chapter.steps.count)
    for (part, step) in zip(parts, chapter.steps) {
      #expect(part.hasPrefix("\(step.heading)\n  - "))
    }
  }

  @Test func `name the sections of the paper`() async throws {
    let chapter = try #require(Curriculum.chapter(4))
    let shown = try await chapter.stepRunner.output(for: ["rules", "4.4", "--subject", "solution"])
    #expect(shown.hasPrefix("4.4 The consistency check\n"))
    #expect(shown.contains("(Figure 2, AppendEntries RPC 3)"))
    #expect(!shown.contains("4.5"))
  }
}

/// The skeletons match the solutions they were cut from.
@Suite(.concurrent, .requiresUntouchedChapters) struct Skeletons {
  private func text(_ path: String) throws -> String {
    try String(contentsOf: StepRunner.root().appendingPathComponent(path), encoding: .utf8)
  }

  @Test("equal what is cut from the solution", arguments: Curriculum.chapters.map(\.number))
  func areCut(_ number: Int) throws {
    let chapter = try #require(Curriculum.chapter(number))
    #expect(try text(chapter.statePath) == MarkedSource(text(chapter.solutionPath)).skeleton)
    for inheritance in chapter.inheritedFiles {
      let path = chapter.path(of: inheritance)
      #expect(try text(path) == text(chapter.solutionPath(of: inheritance)))
    }
  }

  @Test("leave every step to be written", arguments: Curriculum.chapters.map(\.number))
  func areUnsolved(_ number: Int) async throws {
    let chapter = try #require(Curriculum.chapter(number))
    let verdicts = try await chapter.stepRunner.grade(chapter, target: .learner)
    #expect(verdicts.map(\.step) == chapter.steps)
    for verdict in verdicts {
      #expect(verdict.status == .todo, "\(verdict.step.heading)")
      let unwritten = try #require(verdict.unimplementedStep)
      let headings = chapter.steps.map(\.heading)
      let place = try #require(headings.firstIndex(of: unwritten))
      // A step may wait for an earlier one, whose rules it needs, but never for a later one.
      #expect(headings[place...].contains(verdict.step.heading), "\(verdict.step.heading)")
    }
  }
}
