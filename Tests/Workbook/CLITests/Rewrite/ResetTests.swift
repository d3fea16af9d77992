import Curriculum
import Foundation
import Grading
import Platform
import SwiftSource
import Testing

@testable import CommandSupport

@Suite(.concurrent) struct ResetTests {
  private let tasks = Curriculum.chapters[0]
  private let backups = ".workbook/backups/01-Tasks"

  @Test func `a reset backs up the file and explains how to restore it`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let skeleton = try workbook.read(tasks.statePath)
    try workbook.write("my own work", to: tasks.statePath)
    #expect(await workbook.run("reset 1") == 0)
    let backup = "\(backups)/State.2026-11-20T21-15-07.swift"
    #expect(try workbook.read(tasks.statePath) == skeleton)
    #expect(try workbook.read(backup) == "my own work")
    #expect(
      workbook.output.text == """
        Reset Chapters/01-Tasks/State.swift to the skeleton.
        Your file is backed up in \(backup). To restore it,
        and keep a copy of the file that it replaces:
          cp -R Chapters/01-Tasks/State.swift "$(mktemp -d \(backups)/replaced.XXXXXX)" && cp \(backup) Chapters/01-Tasks/State.swift
        Otherwise, continue with:
          swift run workbook check 1   check your work

        """)
  }

  @Test func `no backup is ever overwritten`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    for work in ["first", "second", "third"] {
      try workbook.write(work, to: tasks.statePath)
      #expect(await workbook.run("reset 1 --yes") == 0)
    }
    let names = workbook.list(backups)
    #expect(
      names == [
        "State.2026-11-20T21-15-07-2.swift", "State.2026-11-20T21-15-07-3.swift",
        "State.2026-11-20T21-15-07.swift",
      ])
    #expect(try Set(names.map { try workbook.read("\(backups)/\($0)") }).count == 3)
  }

  @Test func `a skeleton is left alone`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("reset 1") == 0)
    #expect(
      workbook.output.text == """
        Chapters/01-Tasks/State.swift already matches the skeleton. Nothing was changed.
        Next:
          swift run workbook check 1   check your work

        """)
    #expect(!workbook.exists(".workbook"))
  }

  @Test func `a missing or empty file is restored without a backup`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let skeleton = try workbook.read(tasks.statePath)
    try FileManager.default.removeItem(at: workbook.url.appendingPathComponent("Chapters/01-Tasks"))
    #expect(await workbook.run("reset 1") == 0)
    #expect(try workbook.read(tasks.statePath) == skeleton)
    try workbook.write("", to: tasks.statePath)
    #expect(await workbook.run("reset 1") == 0)
    #expect(try workbook.read(tasks.statePath) == skeleton)
    #expect(!workbook.exists(".workbook"))
  }

  @Test func `resetting one step leaves the others alone`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let solution = try TestWorkbook.solution(of: tasks)
    try workbook.write(solution, to: tasks.statePath)
    #expect(await workbook.run("reset 1.6") == 0)
    let text = try workbook.read(tasks.statePath)
    #expect(text.components(separatedBy: "    todo(\"1.6 Continuations\")\n").count == 3)
    #expect(text.components(separatedBy: "todo(").count == 3)
    #expect(text.contains("contents.append(try await files.read(name))"))
    #expect(try workbook.read("\(backups)/State.2026-11-20T21-15-07.swift") == solution)
    #expect(
      workbook.output.text.hasPrefix(
        "Reset 1.6 Continuations in Chapters/01-Tasks/State.swift.\n"))
  }

  @Test func `resetting every step produces the skeleton`() async throws {
    for chapter in Curriculum.chapters {
      let workbook = try TestWorkbook()
      defer { workbook.remove() }
      let skeleton = try workbook.read(chapter.statePath)
      try workbook.write(
        try TestWorkbook.solution(of: chapter),
        to: chapter.statePath)
      for step in chapter.steps { #expect(await workbook.run("reset \(step.number)") == 0) }
      #expect(try workbook.read(chapter.statePath) == skeleton)
    }
  }

  @Test func `a step can't be reset if its function is missing`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write("public actor State {}", to: tasks.statePath)
    #expect(await workbook.run("reset 1.1") == 1)
    #expect(
      workbook.errors.text.split(separator: "\n").joined(separator: " ")
        == "Can't find the function readSequentially(_:) in Chapters/01-Tasks/State.swift. Run `swift "
        + "run workbook reset 1` to back up your file and restore the whole skeleton. Nothing was changed."
    )
    #expect(try workbook.read(tasks.statePath) == "public actor State {}")
  }

  @Test func `a malformed list of steps is reported by line number`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write("## 1.1 A\n### `f`\nDo it.\n", to: tasks.stepsPath)
    #expect(await workbook.run("reset 1") == 1)
    #expect(
      workbook.errors.text
        == "Solutions/01-Tasks/Steps.md, line 2: `f` isn't a function in State.swift\n")
  }
}
