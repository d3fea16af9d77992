import Simulator
import Testing

@testable import SwiftSource

/// A body is read whole, whatever it starts and ends with.
@Suite(.concurrent) struct BodyExtractionTests {
  private static let comments: [String] = ["", "", "/* } \" */", "// } \"\n", "/* { /*\n */ */"]

  /// Returns an expression that's made of literals and closures, nested up to `depth` levels.
  private func expression(depth: Int, isInString: Bool = false, using rng: inout SeededGenerator)
    -> String
  {
    let leaves: [String] = [
      "id", #""} \" {""#, ##"#"} " \(id"#"##, #"/[}"]+/"#, ##"#/a/"}/#"##, "{ $0 }",
    ]
    guard depth > 0 else { return leaves[rng.nextIndex(below: leaves.count)] }
    let inner: String = expression(depth: depth - 1, isInString: true, using: &rng)
    var forms: [String] = [
      "\"\\(\(inner))\"", "\"{ \\(\(inner)) and \\(id) }\"", "#\"\" \\#(\(inner)) }\"#",
      "names.map { _ in \(inner) }", "{ \(inner) }()", "[\(inner)]", "\"\\(id)\" + \(inner)",
    ]
    if !isInString {
      forms.append("\"\"\"\n    } \"\\(\(inner))\"\n    // \\(id)\n    \"\"\"")
      forms.append("#\"\"\"\n    \"\"\" \\#(\(inner))\n    \"\"\"#")
    }
    return forms[rng.nextIndex(below: forms.count)]
  }

  @Test(arguments: 1...4) func `a body is extracted whole`(seed: UInt64) throws {
    var rng = SeededGenerator(seed: seed)
    func comment() -> String { Self.comments[rng.nextIndex(below: Self.comments.count)] }
    for _ in 1...100 {
      let code: String = expression(depth: rng.nextIndex(below: 4), using: &rng)
      let gap: String = rng.nextIndex(below: 2) == 0 ? " " : "\n  "
      let body: String = [comment(), code, comment()].joined(separator: gap)
      let text: String = """
        actor State {
          func function() -> Any {\(gap)\(body)\(gap)}
          var computed: Any {\(gap)\(body)\(gap)}
          let stored = \(code)
          func last() {}
        }
        """
      let file = SourceFile(text)
      let members: [Declaration] = try #require(file.outline.first?.members)
      try #require(members.map(\.name) == ["function", "computed", "stored", "last"], "\(text)")
      for function in members.prefix(2).compactMap(\.body) {
        #expect(file.statements(of: function).joined(separator: "\n") == "return \(code)")
        // `reset`, `carry` and `update` work with these lines, whose indentation may change.
        let lines: [String] = file.body(of: function)
        #expect(lines.joined().filter { !$0.isWhitespace } == body.filter { !$0.isWhitespace })
        let replaced = SourceFile(file.replacingBodies([(function, lines)]))
        #expect(replaced.code == file.code && replaced.comments == file.comments, "\(text)")
      }
      let range: Range<Int> = try #require(members[2].tokens.byteRange)
      #expect(String(decoding: file.bytes[range], as: UTF8.self) == "let stored = \(code)")
      #expect(members[2].lines.upperBound + 1 == members[3].lines.lowerBound)
    }
  }
}
