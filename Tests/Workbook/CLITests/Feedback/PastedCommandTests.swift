import Grading
import Testing

@testable import Feedback

@Suite(.concurrent) struct PastedCommandTests {
  private let command: String = "swift run workbook check 4.2 --of '../my room/ada lovelace'"

  @Test(arguments: [40, 50, 72])
  func `a command stays on one line, and the text around it wraps`(_ width: Int) {
    let style: TextStyle = TextStyle(width: width, usesColor: true)
    let prose: String = "The words before a command still wrap, however many there are."
    let outputs: [[String]] = [
      style.wrapped("\(prose) Run `\(command)` first. \(prose)", indent: 2),
      style.wrapped("\(prose) Debug: \(command)", indent: 9),
      style.fitted("    " + style.dim(command)),
      style.advice(prose, commands: [(String(command.dropFirst(19)), prose)]),
    ]
    for lines in outputs {
      #expect(lines.count { $0.contains(command) } == 1, "\(lines)")
      #expect(lines.allSatisfy { $0.contains(command) || $0.count <= width }, "\(lines)")
    }
    let copy: String = "cp '.workbook/backups/a long name.swift' 'Chapters/another name.swift'"
    #expect(style.wrapped(copy, indent: 2) == ["  " + copy])
  }
}
