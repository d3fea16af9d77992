import Curriculum
import Grading
import Simulator
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// One typo in a solution never makes a line look like pasted text.
@Suite(.concurrent) struct TypoTests {
  private static let punctuation: [String] = #".,:;!?()[]{}<>=+-*/\|&_#'"` "#.map(String.init)

  /// Drops or replaces a punctuation mark, or misspells a word or changes its case.
  private func mistyping(_ line: String, using rng: inout SeededGenerator) -> String {
    // Only the marker of a comment matters.
    let code: Substring = line[..<(line.firstRange(of: "//")?.upperBound ?? line.endIndex)]
    guard let part = code.ranges(of: /[A-Za-z]+|\S/).randomElement(using: &rng) else { return line }
    let old = String(line[part])
    var typos: [String] = ["", " ", Self.punctuation.randomElement(using: &rng) ?? ""]
    if old.allSatisfy(\.isLetter) {
      var letters: [Character] = Array(old)
      letters.remove(at: rng.nextIndex(below: letters.count))
      typos = [
        String(letters), old + old.suffix(1), old.prefix(1).uppercased() + old.dropFirst(),
        old.lowercased(), old.uppercased(),
      ]
    }
    var result: String = line
    result.replaceSubrange(part, with: typos[rng.nextIndex(below: typos.count)])
    return result
  }

  @Test(arguments: Curriculum.chapters.map(\.number))
  func `no line is taken for text`(number: Int) throws {
    let chapter: Chapter = Curriculum.chapters[number - 1]
    let lines: [String] = try SolutionSet.current.reference(for: chapter).lines
    var rng = SeededGenerator(seed: UInt64(number))
    for index in lines.indices where lines[index].contains(where: \.isLetter) {
      for _ in 1...(Sweep.isExhaustive ? 40 : 2) {
        let typo: String = mistyping(lines[index], using: &rng)
        // Lexing the whole file for each typo would be slow, so use only the neighboring lines.
        let excerpt: [String] = lines[..<index].suffix(1) + [typo] + lines[(index + 1)...].prefix(1)
        let code = Submission(
          [chapter.statePath: excerpt.joined(separator: "\n")], chapter: chapter)
        #expect(PastedText(in: code).description(style: .plain) == nil, "\(typo)")
      }
    }
  }
}
