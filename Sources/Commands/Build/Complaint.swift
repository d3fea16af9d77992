internal import Lab

/// An error of the compiler's, with what is needed to explain it.
///
/// An explanation says what the compiler means and what to write, where its own words do not. Where
/// these are good, there is none. A wrong explanation is worse than none.
struct Complaint {
  let message: String
  /// The compiler's notes to it.
  let notes: [Diagnostic]
  /// What else the compiler says of the same line.
  let others: [String]
  let point: SourcePoint
  /// The chapter's number.
  let chapter: Int
  /// Where the workbook declares a type; nil where it does not.
  let declaration: (String) -> Place?

  var explanation: String? {
    let all: [String?] = [
      aboutWords, aboutSyntax, aboutFailing, aboutWaiting, aboutIsolation, aboutMissingValues,
      aboutNumbers, aboutConversions, aboutChanging, aboutNames, aboutEnds, aboutTypes,
    ]
    return all.compactMap(\.self).first
  }

  /// Whether all of these stand in the message.
  func says(_ parts: String...) -> Bool { parts.allSatisfy(message.contains) }

  /// What stands between quotation marks in the message: types and names.
  var quoted: [String] {
    message.replacing("n't", with: "nt").matches(of: /'([^']*)'/).map { String($0.1) }
  }

  /// Whether one of these words stands in the line.
  func lineHas(_ words: String...) -> Bool { !wordsOfLine.isDisjoint(with: words) }

  var wordsOfLine: Set<String> {
    Set(point.line.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init))
  }
}
