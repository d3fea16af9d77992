internal import Platform
internal import SwiftSource

/// Finds the lines of a Swift file that are English or Markdown, outside its comments and strings.
///
/// Catching up deletes these lines, so anything that could be mistyped code, in any language,
/// counts as code. A dropped colon puts two names in a row, and a slip of the Shift key starts a
/// line with a capital, so a sentence needs more evidence than either.
struct ProseReader {
  private enum Kind {
    case prose
    /// A line that's prose only if the one above it is, such as `- item`.
    case continuation
    /// A line that's prose only if it's next to some, such as `Explanation:`.
    case label
    case code
  }

  /// The words that can be next to a name in Swift, or in code that a learner might paste.
  private static let keywords: Set<String> = Set(
    """
    actor and any as associatedtype async await borrowing break case catch class const consume \
    consuming continue convenience copy def default defer del didSet discard distributed do \
    dynamic each elif else enum except extension fileprivate final fn for fun func function get go \
    guard if import in indirect infix init inout internal is isolated lambda lazy let macro match \
    mut mutating new nonisolated nonmutating not of open operator optional or override package \
    postfix precedencegroup prefix private protocol public raise range repeat required rethrows \
    return sending set some static struct subscript switch throw throws try typealias unowned \
    unsafe val var weak where while willSet yield
    """.split(separator: " ").map(String.init))

  private let file: SourceFile
  /// A heading, bold text, a numbered item, a rule, a row of a table, or a code block's button.
  private let markdown: Regex<Substring> =
    /#{2,6} .*|(?:[-*] )?\*\*\S.*\*\*.*|\d+\. [\p{L}`*].*|-{3,}|\*{3,}|_{3,}|\|[^|].*\||Copy code/
  private let bullet: Regex<Substring> = /(?:[-*+•>]|\p{So}\x{FE0F}?) +(?=[\p{L}`*])/
  /// A word and the start of another, which is never how a call or an assignment begins.
  private let opening: Regex<Substring> = /(?:\p{L}[\p{L}'’-]*|`[^`]+`)[,:!.]? [\p{L}`]/
  /// A sentence that may have too few words in a row that aren't keywords.
  private let shortSentence: Regex<Substring> = /\p{Lu}[\p{Ll}'’]*(?:,? \p{Ll}+){2,}[:!.]/
  private let label: Regex<Substring> = /# .*|swift|\p{Lu}[\p{Ll}'’]+(?:,? \p{L}+)*[:!.?]?/

  init(_ file: SourceFile) { self.file = file }

  /// The first token of each line of prose, in order.
  var proseLines: [Token] {
    // A typo in a multiline string's delimiter leaves its contents outside it.
    guard file.lines.count(where: { $0.contains(#"""""#) }).isMultiple(of: 2) else { return [] }
    var lines: [(start: Token, kind: Kind)] = codeLines.map { ($0[0], kind(of: $0)) }
    for index in lines.indices.dropFirst()
    where lines[index - 1].kind == .prose && lines[index].kind != .code {
      lines[index].kind = .prose
    }
    for index in lines.indices.dropLast().reversed()
    where lines[index + 1].kind == .prose && lines[index].kind == .label {
      lines[index].kind = .prose
    }
    return lines.filter { $0.kind == .prose }.map(\.start)
  }

  /// The tokens of each line that has any.
  private var codeLines: [[Token]] {
    Dictionary(grouping: file.tokens.filter(\.isActive), by: \.line)
      .sorted { $0.key < $1.key }.map(\.value)
  }

  private func kind(of tokens: [Token]) -> Kind {
    let whole: String = file.lines[tokens[0].line - 1]
    let line: String = whole.trimmed
    // The line may start inside a comment or a string.
    guard whole.prefix(tokens[0].column).allSatisfy(\.isWhitespace),
      !tokens.contains(where: { ["{", "}", "``"].contains($0.text) })
    else { return .code }
    if line.wholeMatch(of: markdown) != nil { return .prose }
    // A string that has lost a quotation mark reads like a sentence.
    guard line.count(where: { $0 == "\"" }).isMultiple(of: 2) else { return .code }
    let words: [Token] = outsideBracketsAndComments(tokens)
    let run: Int = longestRunOfNames(in: words)
    if line.prefixMatch(of: bullet) != nil { return run >= 3 ? .prose : .continuation }
    let startsWithKeyword: Bool = Self.keywords.contains(tokens[0].text.lowercased())
    let ending: String = words.last == tokens.last ? tokens[tokens.count - 1].text : ""
    if line.prefixMatch(of: opening) != nil {
      if line.first?.isLowercase == false {
        if run >= 3 || run == 2 && [".", ":", "!"].contains(ending) { return .prose }
      } else if run >= 3, ending == ".", !startsWithKeyword {
        return .prose
      }
    }
    if !startsWithKeyword {
      if line.wholeMatch(of: shortSentence) != nil { return .prose }
      if line.wholeMatch(of: label) != nil { return .label }
    }
    // A paragraph may be wrapped, and a sentence may start with a function's name.
    return run >= 4 || run >= 2 && ending == "." ? .continuation : .code
  }

  /// Drops arguments, which may lack their punctuation, and any comment that's wrongly marked.
  private func outsideBracketsAndComments(_ tokens: [Token]) -> [Token] {
    let code: ArraySlice<Token> = tokens.prefix { !["/", "\\", "#"].contains($0.text) }
    let depths: [Int] = code.bracketDepths(text: \.text)
    return code.indices.filter { depths[$0 + 1] <= 0 }.map { code[$0] }
  }

  /// Returns the most names in a row that have only spaces and keywords between them.
  private func longestRunOfNames(in tokens: [Token]) -> Int {
    let phrases: [ArraySlice<Token>] = tokens.split { token in
      token.text.first?.isLetter != true && !token.text.hasPrefix("`")
    }
    return phrases.map { phrase in
      let runs: [ArraySlice<Token>] = phrase.split { Self.keywords.contains($0.text.lowercased()) }
      // In code, such as `for peer in peers`, the keywords separate all of the names.
      return runs.contains { $0.count > 1 } ? runs.joined().count : 0
    }.max() ?? 0
  }
}
