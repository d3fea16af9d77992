internal import Foundation
internal import Lab

extension Surroundings {
  /// The Swift files of a folder of the workbook, by their paths, in order.
  func files(in folder: String) -> [String] {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: url(folder).path)) ?? []
    return names.filter { $0.hasSuffix(".swift") }.sorted().map { "\(folder)/\($0)" }
  }

  /// Where a type is declared that the workbook gives to learners, as the compiler names it:
  /// `any Account`, `KeyValue.Answer?`.
  func declaration(of type: String) -> Place? {
    let name = type.replacing("any ", with: "").prefix { $0.isLetter || $0 == "." }
    guard name.first?.isUppercase == true else { return nil }
    for path in files(in: "Sources/Contracts") + files(in: "Sources/Raft") {
      guard let text = try? read(path) else { continue }
      let tokens = SourceFile(text).tokens
      var last = -1
      let isThere = name.split(separator: ".").allSatisfy { part in
        let next = tokens.indices.dropFirst(last + 1).dropFirst().first {
          tokens[$0].text == part && Self.kinds.contains(tokens[$0 - 1].text)
        }
        last = next ?? last
        return next != nil
      }
      if isThere { return Place(file: path, line: tokens[last].line) }
    }
    return nil
  }

  private static let kinds: Set = ["struct", "enum", "protocol", "actor", "class"]
}

extension String {
  /// The line (from 1) on which something of this name is declared.
  func line(declaring name: String) -> Int? {
    let tokens = SourceFile(self).tokens
    return zip(tokens, tokens.dropFirst()).first {
      ["struct", "actor", "class", "enum", "func", "var", "let"].contains($0.text)
        && $1.text == name
    }?.1.line
  }
}
